// Package resolve provides what a session must know about a chat before it sends a message there.
//
// Recipients turns a phone number or a LID into the address that WhatsApp knows, and queries WhatsApp (through package
// lookup) only if the store and the cache don't have it. Rosters loads the members of a group and checks that the
// account may write to it. Timers tracks the disappearing-message timers of chats.
package resolve
