package webhook

import (
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/lib/numberform"
	"session-manager/node/lib/phonenumber"
)

// ignoreList is a webhook's setting ignore. An entry is the end of a chat's JID, such as @g.us, or names a person by any address.
type ignoreList struct {
	suffixes []string
	chats    []address.Chat
}

func parseIgnoreList(entries []string) ignoreList {
	list := ignoreList{suffixes: entries}
	for _, entry := range entries {
		if chat, err := addresstext.Parse(entry); err == nil {
			list.chats = append(list.chats, withUnassigned(chat))
		}
	}
	return list
}

func withUnassigned(chat address.Chat) address.Chat {
	for _, phone := range chat.Phones() {
		if short := numberform.Unassigned(phone); short != "" {
			return append(slices.Clip(chat), address.Phone(short))
		}
	}
	return chat
}

func (l *ignoreList) has(chat address.Chat) bool {
	return slices.ContainsFunc(l.chats, withUnassigned(chat).Is) ||
		slices.ContainsFunc(l.suffixes, func(suffix string) bool { return strings.HasSuffix(chat.JID(), suffix) })
}

// validateIgnore rejects a new entry that lacks its country code, and so would match nobody or a stranger.
func validateIgnore(w, old *account.Webhook) error {
	for _, entry := range w.Ignore {
		if phonenumber.LooksNational(entry) && !slices.Contains(old.Ignore, entry) {
			return invalid("ignore: write %.40q with + and its country code", entry)
		}
	}
	return nil
}
