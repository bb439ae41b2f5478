// Package contacts stores what an account knows about other people: their names, and which phone number belongs to
// which LID.
//
// All accounts share one table of phone numbers and LIDs. A pair in it must be visible only to the accounts that
// WhatsApp has disclosed it to, so every lookup applies the condition isKnown (known.go).
//
// Directory serves any node. LIDStore is whatsmeow's LID store for one device, and NumberForms remembers how an account
// found a number on WhatsApp; both write through the owner's fence.
package contacts
