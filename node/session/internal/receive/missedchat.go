package receive

import (
	"cmp"
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"sort"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// A missed message differs from a live one in that its future is known. If a person has answered it on the phone, it is marked as history,
// which bots skip. If an opt-in keyword follows it, it opts nobody out.

// missedChat stores the held messages of one chat.
type missedChat struct {
	*Missed
	lines    transcript     // of stored and held messages
	places   map[string]int // the index of each line, by ID
	answered int            // the number of lines up to the owner's last one
	optedIn  int            // the number of lines up to the last opt-in keyword

	recovered int
	secrets   []wastore.MessageSecretInsert
}

// storeChat stores a chat's held messages, which are sorted. It can be retried.
func (ms *Missed) storeChat(ctx context.Context, chat address.Chat, held []heldMessage, next *events.Message) (err error) {
	defer func() {
		if r := recover(); r != nil { // a retry would fail too, and block the chat's live messages
			ms.receiver.conn.Node.Metrics.Panics.Inc()
			ms.receiver.conn.Log.Error("recovered from a panic in a missed message", "err", r, "stack", string(debug.Stack()))
			ms.result.HasLoss = true
		}
	}()

	c := &missedChat{Missed: ms, places: make(map[string]int)}
	if c.lines, err = ms.mergeLines(ctx, chat, held, next); err != nil {
		return err
	}
	for i, l := range c.lines {
		c.places[l.id] = i
		switch {
		case ms.receiver.greetings.isAutoReply(ms.receiver.conn.Hold.Cliente(), c.lines[:i], l):
			c.lines[i].author = byAutoReply
		case l.author == byOwner:
			c.answered = i + 1
		case l.optsIn:
			c.optedIn = i + 1
		}
	}

	for _, m := range held {
		if err := c.store(ctx, m.Unpack()); err != nil {
			return err
		}
	}
	if err := ms.client.Store.MsgSecrets.PutMessageSecrets(ctx, c.secrets); err != nil {
		return err
	}
	if err := c.markReadOnPhone(ctx, chat, held); err != nil && !errors.Is(err, account.ErrValueRejected) {
		return err
	}
	ms.result.Messages += c.recovered
	return nil
}

// markReadOnPhone marks the chat as read, except for as many messages as the phone shows as unread. In doubt, it marks nothing.
func (c *missedChat) markReadOnPhone(ctx context.Context, chat address.Chat, held []heldMessage) error {
	unread, ok := c.unread[held[0].Info.Chat]
	if !ok {
		return nil
	}
	isHeld := make(map[string]bool)
	for _, m := range held {
		isHeld[m.Info.ID] = true
	}

	for _, l := range slices.Backward(c.lines) {
		switch {
		case l.author == byAPI, l.author == byCallReply: // a reminder may have reset the phone's count
			return nil
		case l.author != byCustomer:
		case unread == 0 && (isHeld[l.id] || l.at.Before(c.gap.From)):
			return c.receiver.reads.MarkRead(ctx, account.ReadMark{Chat: chat, IDs: []string{l.id}, Silent: true})
		case !l.storedAt.IsZero(): // the mark of a message that was stored later would cover this one
			return nil
		case isHeld[l.id]:
			unread--
		}
	}
	return nil
}

// mergeLines returns the transcript that a chat will have once the held messages and next, which may be nil, are stored.
func (ms *Missed) mergeLines(ctx context.Context, chat address.Chat, held []heldMessage, next *events.Message) (transcript, error) {
	rc := ms.receiver
	stored, err := rc.readTranscript(ctx, ms.client.Store.GetJID().User, chat, held[0].Info.Timestamp.Add(-account.QuestionTTL))
	if err != nil {
		return nil, err
	}

	lines := transcript{}
	seen := make(map[string]bool)
	add := func(l line) {
		if !seen[l.id] {
			seen[l.id] = true
			lines = append(lines, l)
		}
	}
	addMessage := func(m *events.Message) {
		p := payload.NewMessage(&m.Info, payload.People{}, true)
		p.Broadcast = p.Broadcast || m.SourceWebMsg.GetBroadcast()
		if event := p.Describe(m.Message, nil); event == account.EventMessage || event == account.EventSent || isDeleted(m) {
			add(rc.newLine(m.Info.Timestamp, &p))
		}
	}

	// Within one second, the held messages follow what was stored before the link, and precede the rest.
	for _, l := range stored {
		if l.storedAt.Before(ms.gap.To) {
			add(l)
		}
	}
	for _, m := range held {
		m := m.Unpack()
		known, err := ms.findStored(ctx, m)
		if err != nil {
			return nil, err
		}
		if !m.Info.Timestamp.Before(ms.gap.OptOutsSince) && (known == nil || known.Missed && !isDeleted(m)) {
			addMessage(m)
		}
	}
	for _, l := range stored {
		add(l)
	}
	if next != nil {
		addMessage(next)
	}

	lines.sort()
	return lines, nil
}

// store stores a message or, if the event log has it, its edit or deletion.
func (c *missedChat) store(ctx context.Context, m *events.Message) error {
	info := &m.Info
	sender := addr.OfChat(addr.People(ctx, c.client), info.Sender, types.EmptyJID)
	if info.PushName == "" {
		info.PushName = c.nameOf(ctx, sender)
	}

	isRecovered := c.gap.Recovers(info.Timestamp)
	stored, err := c.findStored(ctx, m)
	switch {
	case err != nil, stored != nil && !stored.IsMessage():
		return err
	case stored != nil:
		isOfThisGap := stored.Missed && !stored.Entry.StoredAt.Before(cmp.Or(c.gap.FirstTo, c.gap.To))
		if isRecovered && isOfThisGap && c.gap.State == account.GapRecovering { // an attempt was interrupted
			c.recovered++
		}
		return c.storeChange(ctx, m, stored)
	case isDeleted(m) && info.IsFromMe: // it closed the menu before it was deleted
		return c.receiver.endQuestion(ctx, addr.OfChat(addr.People(ctx, c.client), info.Chat, types.EmptyJID), info.Timestamp)
	case m.Message == nil:
		return nil
	case !isRecovered && c.mayOptOut(info):
		_, err := c.replay(ctx, m, c.receiver.interpret)
		return err
	case !isRecovered:
		return nil
	}

	if isShown, err := c.replay(ctx, m, c.receiver.accept); err != nil || !isShown {
		return err
	}
	c.recovered++

	// The reading of the chunk has skipped the secret and the name of an erased person who has written again.
	if secret := m.SourceWebMsg.GetMessageSecret(); len(secret) == secretSize {
		c.secrets = append(c.secrets, wastore.MessageSecretInsert{Chat: info.Chat, Sender: info.Sender, ID: info.ID, Secret: secret})
	}
	return c.putSkippedName(ctx, sender)
}

const secretSize = 32 // bytes

// replay describes a message and passes it to steps, unless it is erased. It reports whether the chat shows it as a message.
func (c *missedChat) replay(ctx context.Context, m *events.Message, steps func(context.Context, *arrival) bool) (bool, error) {
	a, err := c.receiver.describeImported(ctx, c.client, m, m.Info.Timestamp)
	if a == nil {
		return false, err
	}

	place, isLine := c.places[m.Info.ID]
	if isLine {
		a.isOverruled = place < c.optedIn
	} else { // an edit may have been made at any time before the link
		place = c.placeAfter(m.Info.Timestamp.Add(-time.Second))
		a.isOverruled = c.placeAfter(c.gap.To.Add(-time.Second)) < c.optedIn
	}
	a.earlier = c.lines[:place]
	a.payload.Missed = true
	a.payload.History = place < c.answered && a.event != account.EventRevoked

	if !steps(ctx, a) {
		return false, account.ErrStoreUnavailable
	}
	return a.isMessage(), nil
}

// placeAfter returns the index of the first line that is later than a time.
func (c *missedChat) placeAfter(t time.Time) int {
	return sort.Search(len(c.lines), func(i int) bool { return c.lines[i].at.After(t) })
}

// findStored returns the event log's copy of a message, or nil. For the stub of a deleted message, it returns that message.
func (ms *Missed) findStored(ctx context.Context, m *events.Message) (*message.Stored, error) {
	ids := []string{m.Info.ID}
	if parameters := m.SourceWebMsg.GetMessageStubParameters(); isDeleted(m) && len(parameters) > 0 {
		ids = slices.Insert(ids, 0, parameters[0]) // the stub has the ID of the deletion
	}

	sender := addr.OfChat(addr.People(ctx, ms.client), m.Info.Sender, types.EmptyJID)
	for _, id := range ids {
		found, err := ms.receiver.store.EventsWithID(ctx, id, sender...)
		if err != nil {
			return nil, err
		}
		for _, stored := range message.ParseAll(found) {
			if stored.FromMe == m.Info.IsFromMe && stored.Entry.Name != account.EventUndecryptable && !stored.Broadcast {
				return stored, nil
			}
		}
	}
	return nil, nil
}

// nameOf returns the push name of the person with these addresses, which phones send apart from the messages. It may be "".
func (ms *Missed) nameOf(ctx context.Context, addresses []string) string {
	for _, address := range addresses {
		jid, _ := types.ParseJID(address) // valid, because it was a JID
		if contact, err := ms.client.Store.Contacts.GetContact(ctx, jid); err == nil && contact.PushName != "" {
			return contact.PushName
		}
		if name := ms.skippedNames[jid]; name != "" {
			return name
		}
	}
	return ""
}

// putSkippedName stores the name of the person with these addresses, if skippedNames has it.
func (ms *Missed) putSkippedName(ctx context.Context, addresses []string) error {
	for _, address := range addresses {
		jid, _ := types.ParseJID(address)
		if name := ms.skippedNames[jid]; name != "" {
			_, err := ms.receiver.store.PutNames(ctx, map[types.JID]string{jid: name})
			return err
		}
	}
	return nil
}
