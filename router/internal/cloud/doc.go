// Package cloud serves an API compatible with Meta's WhatsApp Cloud API, so that software written for that API works
// after changing its base URL. This is not Meta's service. The package only translates: each request becomes a request
// to the native API, and nothing here touches a session.
//
// Start with [Handler.Messages] in messages.go. fields.go reads request bodies leniently, messagetypes.go translates
// each type of message, and errors.go maps native errors to Meta's. number.go serves the routes that clients call
// during setup.
package cloud
