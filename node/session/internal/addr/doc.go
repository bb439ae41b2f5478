// Package addr parses and compares WhatsApp addresses (JIDs).
//
// A person has two addresses, a phone number and a LID, and some phone numbers have two national forms. ParseRecipient reads an address as
// a caller writes it. People maps between a person's two addresses from what the account has stored, and Convert and SameChat
// use that mapping. The package never queries WhatsApp; package resolve does.
package addr
