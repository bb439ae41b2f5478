// Package newchats counts the chats that an account starts, for the setting new_chats_per_day, and finds out from the event log whether
// a person has written to the account.
//
// A row holds hashes instead of addresses, because deleting a person's data must not lower the count.
package newchats
