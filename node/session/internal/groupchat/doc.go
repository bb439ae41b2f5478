// Package groupchat builds WhatsApp's group queries and parses their responses. Package groups sends them.
//
// query.go has the read-only queries, create.go and change.go those that change a group, and community.go those about communities. group.go
// parses a group, and people.go and reasons.go the result of a change for each person. A Lister pages through all groups of an account with
// as few queries and as little memory as possible.
package groupchat
