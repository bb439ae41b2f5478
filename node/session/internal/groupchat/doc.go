// Package groupchat reads what WhatsApp says of groups.
//
// query.go builds the stanzas of queries, and finds the parts of their answers. group.go reads a group. A Lister reads all groups of an
// account by pages, with as few queries and as little memory as it can.
package groupchat
