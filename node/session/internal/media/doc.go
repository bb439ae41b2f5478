// Package media uploads and downloads the files of messages.
//
// Shared holds what all accounts of a node share: the caches, the spool and the limits on concurrent transfers. It downloads received
// files, which needs no session. Service belongs to one account. It builds the message for a file (start with Service.BuildMessage),
// records where each file is stored, and asks the phone to upload a file again once WhatsApp has deleted it. Encryption and HTTP are in
// package transfer. Package convert prepares outgoing files, within the limits in pools.go.
package media
