package receive

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// Missed stores the messages of a gap like those that WhatsApp has queued during an outage. Those that a person has already answered on
// the phone are marked as history, which bots skip. Pass all messages to Scan, newest first, and then to Store, oldest first. Missed is not
// safe for concurrent use.
type Missed struct {
	receiver *Receiver
	client   *whatsmeow.Client
	gap      account.Gap
	answers  map[types.JID]phoneAnswer // by chat

	// SkippedNames has the push names of erased people. One is stored only if its person has written again.
	SkippedNames map[types.JID]string
}

// phoneAnswer is the last message that was written on the phone in a chat.
type phoneAnswer struct {
	at         time.Time
	isByPerson bool // the message before it shows that it isn't a greeting
}

// NewMissed returns the Missed of a gap.
func (rc *Receiver) NewMissed(client *whatsmeow.Client, gap account.Gap) *Missed {
	return &Missed{receiver: rc, client: client, gap: gap, answers: make(map[types.JID]phoneAnswer), SkippedNames: make(map[types.JID]string)}
}

// Wants reports whether a message was written in the gap, or may have been changed in it.
func (ms *Missed) Wants(m *events.Message) bool {
	return ms.gap.Recovers(m.Info.Timestamp) || ms.mayHaveChanged(m)
}

// Scan looks for the last answer in the chat of a message from the gap.
func (ms *Missed) Scan(ctx context.Context, m *events.Message) error {
	info := &m.Info
	answer, ok := ms.answers[info.Chat]
	switch {
	case answer.isByPerson:
		return nil
	case ok && (info.IsGroup || answer.at.Sub(info.Timestamp) > greetingDelay):
		ms.answers[info.Chat] = phoneAnswer{at: answer.at, isByPerson: true}
		return nil
	}

	delete(ms.answers, info.Chat)
	if !info.IsFromMe || m.SourceWebMsg.GetBroadcast() {
		return nil
	}
	throughAPI, err := ms.receiver.store.EventsWithID(ctx, info.ID)
	if err == nil && len(throughAPI) == 0 {
		ms.answers[info.Chat] = phoneAnswer{at: info.Timestamp}
	}
	return err
}

// Store stores a message or, if the event log has it, its edit or deletion. It reports whether the message counts as recovered.
func (ms *Missed) Store(ctx context.Context, m *events.Message) (isRecovered bool, err error) {
	rc := ms.receiver
	info := &m.Info
	sender := addr.OfChat(addr.People(ctx, ms.client), info.Sender, types.EmptyJID)
	found, err := rc.store.EventsWithID(ctx, info.ID, sender...)
	if err != nil {
		return false, err
	}
	if info.PushName == "" {
		info.PushName = ms.nameOf(ctx, sender)
	}

	for _, stored := range message.ParseAll(found) {
		if stored.FromMe == info.IsFromMe && stored.Entry.Name != account.EventUndecryptable && !stored.Broadcast {
			isUncounted := stored.Missed && ms.gap.State == account.GapRecovering && ms.gap.Recovers(info.Timestamp) // an attempt was interrupted
			return isUncounted, ms.storeChange(ctx, m, stored)
		}
	}
	if m.Message == nil || !ms.gap.Recovers(info.Timestamp) {
		return false, nil
	}

	isUnanswered := ms.isUnanswered(info)
	if isRecovered, err = ms.put(ctx, m, isUnanswered); err != nil || !isRecovered {
		return false, err
	}

	rc.subjects.MessageStored(info.Chat)
	if isUnanswered {
		rc.markRead(ctx, ms.client, info)
	}
	return true, ms.putSkippedName(ctx, sender)
}

func (ms *Missed) isUnanswered(info *types.MessageInfo) bool {
	answeredAt := ms.answers[info.Chat].at
	return info.Timestamp.After(answeredAt) || info.Timestamp.Equal(answeredAt) && !info.IsFromMe
}

// put commits a single message, because the meaning of the next one may depend on it.
func (ms *Missed) put(ctx context.Context, m *events.Message, isUnanswered bool) (isShown bool, err error) {
	im := ms.receiver.NewImport(ms.client)
	im.isMissed = true
	im.isUnanswered = isUnanswered

	if isShown, err = im.Add(ctx, m, m.Info.Timestamp); err != nil {
		return false, err
	}
	return isShown, im.Flush(ctx)
}

// nameOf returns the push name of the person with these addresses, which phones send apart from the messages. It may be "".
func (ms *Missed) nameOf(ctx context.Context, addresses []string) string {
	for _, address := range addresses {
		jid, _ := types.ParseJID(address) // valid, because it was a JID
		if contact, err := ms.client.Store.Contacts.GetContact(ctx, jid); err == nil && contact.PushName != "" {
			return contact.PushName
		}
		if name := ms.SkippedNames[jid]; name != "" {
			return name
		}
	}
	return ""
}

// putSkippedName stores the name of the person with these addresses, if SkippedNames has it.
func (ms *Missed) putSkippedName(ctx context.Context, addresses []string) error {
	for _, address := range addresses {
		jid, _ := types.ParseJID(address)
		if name := ms.SkippedNames[jid]; name != "" {
			_, err := ms.receiver.store.PutNames(ctx, map[types.JID]string{jid: name})
			return err
		}
	}
	return nil
}

// prepareMissed does what precedes the storing of a live message, except for its keyword: see ImportedKeywords. It returns false if the
// store failed.
func (rc *Receiver) prepareMissed(ctx context.Context, written time.Time, event string, p *payload.Message) bool {
	if !rc.matchChoice(ctx, written, event, p) || !rc.noteTakeover(ctx, written, event, p) {
		return false
	}
	if p.FromMe || p.History {
		return true
	}

	if event == account.EventMessage {
		rc.botPauses.MessageArrived(p.Addresses())
	}
	pause, err := rc.botPauses.Get(ctx, p.Addresses())
	if end := pause.Until(written); !end.IsZero() {
		p.BotPausedUntil = payload.Time(end)
	}
	return err == nil
}
