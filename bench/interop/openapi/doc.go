// Package openapi tests the API with schemathesis, a third-party tool that generates valid and invalid requests from
// router/openapi.yaml and validates a cluster's responses against it.
//
// Before that, a client generated from the same document by oapi-codegen (in the directory client) pairs an account and
// sends a text.
//
// schemathesis is pinned by hash in requirements.txt and used only for testing. It is never linked into or shipped with
// our programs.
package openapi
