// Package cloudapi has the names and the webhook bodies of Meta's WhatsApp Cloud API, for software that was written for it. This is not
// Meta's service. Requests of that shape are package router/internal/cloud's.
package cloudapi
