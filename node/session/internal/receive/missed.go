package receive

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// Missed holds the messages of a gap, because the phone sends them newest first. It stores those of a chat, oldest first, when the recovery
// calls Flush or a live message arrives there. One goroutine may call its methods, concurrently with the Receiver's.
type Missed struct {
	receiver *Receiver
	client   *whatsmeow.Client
	gap      account.Gap
	receipts int // the number of messages with queued receipts

	busy         chan struct{}            // capacity 1; guards the fields below, and is held while one chat is stored
	chats        map[string][]heldMessage // by the JID under which the phone lists the chat
	skippedNames map[types.JID]string
	unread       map[types.JID]uint64 // the phone's counts for chats with held messages
	result       Recovered
}

type heldMessage struct {
	Packed
	chunk byte // a higher one has older messages
}

// Recovered says what Missed has stored.
type Recovered struct {
	Messages int
	HasLoss  bool
}

// NewMissed returns the Missed of a gap, which replaces that of the previous connection.
func (rc *Receiver) NewMissed(client *whatsmeow.Client, gap account.Gap) *Missed {
	ms := &Missed{
		receiver: rc, client: client, gap: gap,
		busy: make(chan struct{}, 1), chats: make(map[string][]heldMessage), skippedNames: make(map[types.JID]string),
		unread: make(map[types.JID]uint64),
	}
	rc.missed.Store(ms)
	return ms
}

// Wants reports whether anything may have happened to a message in the gap.
func (ms *Missed) Wants(m *events.Message) bool {
	return ms.mayHaveReceipts(m) || len(ms.partsOf(m)) > 0
}

// partsOf returns what must be held of a message, its reactions and its votes.
func (ms *Missed) partsOf(m *events.Message) (parts []*events.Message) {
	if ms.gap.Recovers(m.Info.Timestamp) || ms.mayOptOut(&m.Info) || ms.mayHaveChanged(m) {
		parts = append(parts, m)
	}
	for _, change := range changesIn(ms.client, m) {
		change.Info.Timestamp = change.Info.Timestamp.Truncate(time.Second)
		if ms.gap.Recovers(change.Info.Timestamp) {
			parts = append(parts, change)
		}
	}
	return parts
}

// mayOptOut reports whether a message may answer or close a menu, which matters even in a gap whose messages aren't stored.
func (ms *Missed) mayOptOut(info *types.MessageInfo) bool {
	return !info.IsGroup && !info.Timestamp.Before(ms.gap.OptOutsSince) && ms.gap.To.Sub(info.Timestamp) <= account.MaxMissedAge
}

// Hold takes the wanted messages of a chunk, oldest first, and returns the bytes that it keeps. It applies their receipts immediately.
// unread has the phone's counts for the chats whose newest messages are in the chunk.
func (ms *Missed) Hold(
	ctx context.Context, chunk byte, messages iter.Seq[*events.Message], unread map[types.JID]uint64,
) (bytes int, err error) {
	var held []heldMessage
	for m := range messages {
		if err := ms.recordReceipts(ctx, m); err != nil {
			return 0, err
		}
		for _, part := range ms.partsOf(m) {
			packed := Pack(part)
			held = append(held, heldMessage{packed, chunk})
			bytes += len(packed.Encoded) + infoSize
		}
	}
	if err := ms.waitForReceipts(ctx); err != nil {
		return 0, err
	}

	return bytes, ms.locked(ctx, func() error {
		for _, m := range held {
			chat := m.Info.Chat.String()
			ms.chats[chat] = append(ms.chats[chat], m)
			if count, ok := unread[m.Info.Chat]; ok {
				ms.unread[m.Info.Chat] = count
			}
		}
		return nil
	})
}

// infoSize is roughly the size of a types.MessageInfo, in bytes.
const infoSize = 700

// HoldNames takes the push names of erased people. One is stored only if its person has written again.
func (ms *Missed) HoldNames(ctx context.Context, names map[types.JID]string) error {
	return ms.locked(ctx, func() error {
		maps.Copy(ms.skippedNames, names)
		return nil
	})
}

// Flush stores all held messages, and returns the result since its last success. Live messages can pass between two chats.
func (ms *Missed) Flush(ctx context.Context) (result Recovered, err error) {
	var chats []heldMessage // the last message of each, which orders the list of chats
	err = ms.locked(ctx, func() error {
		for _, held := range ms.chats {
			chats = append(chats, slices.MaxFunc(held, heldMessage.compare))
		}
		return nil
	})
	slices.SortFunc(chats, heldMessage.compare)

	for i := 0; err == nil && i < len(chats); i++ {
		err = ms.flushChat(ctx, chats[i].Info.Chat, nil)
	}
	if err != nil {
		return result, err
	}

	err = ms.locked(ctx, func() error {
		result = ms.result
		ms.result = Recovered{}
		return nil
	})
	return result, err
}

// storeMissedFirst stores what is held for the chat of a live message. It returns false if the store failed.
func (rc *Receiver) storeMissedFirst(ctx context.Context, client *whatsmeow.Client, live *events.Message) bool {
	ms := rc.missed.Load()
	return ms == nil || ms.client != client || ms.flushChat(ctx, live.Info.Chat, live) == nil
}

// flushChat stores the held messages of a chat. next is the live message that will follow them, or nil.
func (ms *Missed) flushChat(ctx context.Context, jid types.JID, next *events.Message) error {
	return ms.locked(ctx, func() error {
		if len(ms.chats) == 0 {
			return nil
		}

		chat := addr.OfChat(addr.People(ctx, ms.client), jid, types.EmptyJID)
		if !slices.Contains(chat, jid.String()) { // the phone may use an older form
			chat = append(chat, jid.String())
		}
		var held []heldMessage
		for _, address := range chat {
			held = append(held, ms.chats[address]...)
		}
		if len(held) == 0 {
			return nil
		}

		slices.SortStableFunc(held, heldMessage.compare)
		if err := ms.storeChat(ctx, chat, withoutRepeats(held), next); err != nil {
			return err
		}
		for _, address := range chat {
			delete(ms.chats, address)
		}
		return nil
	})
}

// compare orders messages oldest first.
func (m heldMessage) compare(other heldMessage) int {
	return cmp.Or(m.Info.Timestamp.Compare(other.Info.Timestamp), cmp.Compare(other.chunk, m.chunk))
}

// withoutRepeats keeps the first copy of a message that several chunks have.
func withoutRepeats(held []heldMessage) []heldMessage {
	seen := make(map[[2]string]bool)
	return slices.DeleteFunc(held, func(m heldMessage) bool {
		key := [2]string{m.Info.Sender.User, m.Info.ID}
		isRepeat := seen[key]
		seen[key] = true
		return isRepeat
	})
}

func (ms *Missed) locked(ctx context.Context, f func() error) error {
	select {
	case ms.busy <- struct{}{}:
		defer func() { <-ms.busy }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}
