// Package receive stores what WhatsApp delivers to an account: Receiver handles messages and receipts, and Calls handles calls.
//
// The handlers run on whatsmeow's goroutines. One that returns false has failed to store its event. whatsmeow then sends no
// acknowledgement, and WhatsApp delivers the event again. Start with Receiver.HandleMessage, and the steps in steps.go. Missed takes the
// messages of a gap through the same steps, while Import stores older history without acting on it.
package receive
