// Package openapi has the API judged by schemathesis, which nobody here wrote: it makes requests of what router/openapi.yaml says, good and
// bad ones, and holds the answers of a cluster against it.
//
// Before that, a client that oapi-codegen has made of the document (client) pairs an account and sends.
//
// schemathesis is pinned by its hashes (requirements.txt), and a judge alone: nothing of it is linked into a
// program of ours or shipped with one.
package openapi
