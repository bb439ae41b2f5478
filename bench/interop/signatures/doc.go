// Package signatures checks that receivers can verify the product's webhook signatures. It runs small, typical
// endpoints built on the public Standard Webhooks libraries for Python and JavaScript. All other receivers in this
// repository use the Go library.
//
// The libraries are pinned by hash (js/package-lock.json, python/requirements.txt) and used only for testing. They are
// never linked into or shipped with our programs.
package signatures
