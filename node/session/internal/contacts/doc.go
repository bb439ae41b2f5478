// Package contacts handles what an account knows about other people, and what they see of it.
//
// Service reads profile pictures and about texts, edits the block list, and deletes a person's data. Presence announces whether the
// account is online, and subscribes to the presence of others.
package contacts
