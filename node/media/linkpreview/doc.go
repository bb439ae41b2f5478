// Package linkpreview finds the link in a text, and reads what a preview shows from the link's page. It makes no requests.
package linkpreview
