// Package signatures has the product's webhooks verified by those who will receive them: small endpoints written with the
// public Standard Webhooks libraries for Python and JavaScript, as their users would write them.
//
// The libraries are pinned by their hashes (js/package-lock.json, python/requirements.txt) and judges alone: nothing of them is
// linked into a program of ours or shipped with one. Everything else that receives events in this tree uses the library for Go.
package signatures
