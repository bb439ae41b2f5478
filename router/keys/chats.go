package keys

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/address"
)

// MaxChats is the maximum number of chats that a key can be limited to.
const MaxChats = 200

// ChatScopes holds the scopes that a key limited to chats may have, and is the default for such a key. The other scopes affect a whole
// account, or reveal all of its chats.
const ChatScopes = Read | Send

// canonicalJID matches the JID of a person or a group in the form in which events and the store name a chat.
var canonicalJID = regexp.MustCompile(`^([1-9]\d{4,14}@s\.whatsapp\.net|\d+@lid|[\d-]+@g\.us)$`)

// ParseChats converts phone numbers and JIDs to the value of Grant.Chats. The function parse returns the JIDs that one of them may refer
// to. Only the first is kept, so that the key shows a number in the national form in which it was entered.
func ParseChats(texts []string, parse func(string) (address.Chat, error)) ([]string, error) {
	if err := checkChatCount(len(texts)); err != nil {
		return nil, err
	}
	var chats []string
	for _, text := range texts {
		jids, err := parse(strings.TrimSpace(text))
		if err != nil {
			return nil, err
		}
		chats = append(chats, jids.JID())
	}
	return sortedSet(chats), nil
}

// sortedSet returns a sorted copy of chats without duplicates. It keeps the difference between nil and an empty list.
func sortedSet(chats []string) []string {
	chats = slices.Clone(chats)
	slices.Sort(chats)
	return slices.Compact(chats)
}

// checkChats returns an error if g is limited to chats, and its chats or its scopes are invalid.
func (g *Grant) checkChats() error {
	if g.Chats == nil {
		return nil
	}
	if g.Scopes&^ChatScopes != 0 {
		return fmt.Errorf("a key that is limited to chats can have only the scopes read and send, not %s", g.Scopes&^ChatScopes)
	}
	for _, chat := range g.Chats {
		if !canonicalJID.MatchString(chat) {
			return fmt.Errorf("chat %.64q is not of the form NUMBER@s.whatsapp.net, ID@lid or ID@g.us", chat)
		}
	}
	return checkChatCount(len(g.Chats))
}

func checkChatCount(n int) error {
	switch {
	case n == 0:
		return errors.New("the list of chats is empty; omit it to allow all chats")
	case n > MaxChats:
		return fmt.Errorf("a key can be limited to at most %d chats, not %d", MaxChats, n)
	}
	return nil
}

// FormatChats returns "*" if the key isn't limited to chats, or else their JIDs separated by commas.
func (g *Grant) FormatChats() string {
	if g.Chats == nil {
		return "*"
	}
	return strings.Join(g.Chats, ",")
}
