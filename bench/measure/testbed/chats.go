package testbed

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
)

// This file defines the standard workload. An account knows all friends, and is in two groups with a few of them. Of every ten messages,
// one is exchanged with a stranger, one in a group, and the others with random friends.

const (
	chatPattern      = 10 // the number of messages after which the kinds of chat repeat
	groupsPerAccount = 2
	groupFriends     = 4 // the members of a group besides the account
	quickFriends     = 4 // the friends that an account knows in a quick run
)

// Chat is where a message goes.
type Chat struct {
	Phone string // the number of the phone that writes or reads the message
	Group string // the group's JID; empty for a private chat
}

// To returns the address under which an account sends to the chat.
func (c Chat) To() string { return cmp.Or(c.Group, c.Phone) }

// chatList holds the chats of one account.
type chatList struct {
	private, groups []Chat
	messages        int // how many have been planned
	random          *rand.Rand
}

// NewConversations is like NewAccounts, but the accounts follow the standard workload. Each has already exchanged messages in all chats
// that it knows, because a phone repeats the key exchange until it gets a reply.
func (tb *Testbed) NewConversations(ctx context.Context, count int) (*Accounts, error) {
	a, err := tb.connectAccounts(ctx, count, tb.Rival != nil)
	if err != nil {
		return nil, err
	}

	a.chats = make(map[string]*chatList)
	for _, side := range tb.Sides() {
		known := make([][]Chat, count)
		for i := range count {
			list, err := a.newChatList(ctx, i, side.Number(i))
			if err != nil {
				return nil, err
			}
			a.chats[side.Number(i)] = list
			known[i] = append(append(known[i], list.private...), list.groups...)
		}

		var discarded Samples
		if err := a.receive(ctx, side, known, &discarded); err != nil {
			return nil, err
		}
		if err := side.send(ctx, a, known, &discarded); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// newChatList creates the groups of the i-th account of a side.
func (a *Accounts) newChatList(ctx context.Context, i int, number string) (*chatList, error) {
	known := a.Friends
	if a.Env.Quick {
		known = known[:quickFriends]
	}

	// The accounts begin at different points of the pattern, so that strangers don't all write at the same moment.
	list := &chatList{messages: i % chatPattern, random: rand.New(rand.NewPCG(a.Env.Seed, uint64(i)))}
	for _, friend := range known {
		list.private = append(list.private, Chat{Phone: friend})
	}

	for g := range groupsPerAccount {
		var members []string
		for m := range groupFriends {
			members = append(members, known[(i+g*groupFriends+m)%len(known)])
		}
		group, err := a.Emulator.AddGroup(ctx, fmt.Sprintf("Group %d", g), append(members, number))
		if err != nil {
			return nil, err
		}
		for _, member := range members {
			list.groups = append(list.groups, Chat{Phone: member, Group: group})
		}
	}
	return list, nil
}

// plan returns the chats of the next each messages, for a side's first accounts. Outside the standard workload, the i-th account has only
// the chat with the phone only(i).
func (a *Accounts) plan(ctx context.Context, side Side, accounts, each int, only func(i int) string) ([][]Chat, error) {
	chats := make([][]Chat, accounts)
	for i := range accounts {
		for range each {
			chat := Chat{Phone: only(i)}
			if list := a.chats[side.Number(i)]; list != nil {
				var err error
				if chat, err = a.nextChat(ctx, list); err != nil {
					return nil, err
				}
			}
			chats[i] = append(chats[i], chat)
		}
	}
	return chats, nil
}

// nextChat returns the chat of an account's next message. All accounts meet the same strangers, in the same order.
func (a *Accounts) nextChat(ctx context.Context, list *chatList) (Chat, error) {
	n := list.messages
	list.messages++

	switch n % chatPattern {
	case chatPattern / 2:
		return list.groups[list.random.IntN(len(list.groups))], nil
	case chatPattern - 1:
		if n/chatPattern == len(a.Strangers) {
			number := friendNumber(len(a.Friends) + len(a.Strangers))
			if _, err := a.Emulator.AddPhone(ctx, number, "Stranger "+number); err != nil {
				return Chat{}, err
			}
			a.Strangers = append(a.Strangers, number)
		}
		return Chat{Phone: a.Strangers[n/chatPattern]}, nil
	}
	return list.private[list.random.IntN(len(list.private))], nil
}

// writeIn has a chat's phone send a text to the account with the given number, and returns the message's ID.
func (a *Accounts) writeIn(ctx context.Context, chat Chat, number, text string) (string, error) {
	return a.Emulator.SendMessage(ctx, chat.Phone, cmp.Or(chat.Group, number), text)
}

// withWords appends ten words to a text. They come from a vocabulary of 20,000, in which a word's frequency is about the inverse of its
// rank, and are the same for the same i and n.
func withWords(text string, i, n int) string {
	rank := rand.NewZipf(rand.New(rand.NewPCG(uint64(i), uint64(n))), 1.01, 1, 20_000)
	var words strings.Builder
	for range 10 {
		fmt.Fprintf(&words, " word%d", rank.Uint64())
	}
	return text + words.String()
}
