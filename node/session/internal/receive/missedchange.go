package receive

import (
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"time"

	"go.mau.fi/util/ptr"
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// The phone's history has each message as it is now. So an edit, a deletion or a receipt from a gap shows only as a difference from the
// event log.

// These exceed the times for which WhatsApp allows an edit and a deletion.
const (
	maxEditDelay     = time.Hour
	maxDeletionDelay = 3 * 24 * time.Hour
)

func isDeleted(m *events.Message) bool {
	stub := m.SourceWebMsg.GetMessageStubType()
	return stub == waWeb.WebMessageInfo_REVOKE || stub == waWeb.WebMessageInfo_ADMIN_REVOKE
}

// mayHaveChanged reports whether a message from before the gap may have been edited or deleted in it.
func (ms *Missed) mayHaveChanged(m *events.Message) bool {
	age := ms.gap.Since.Sub(m.Info.Timestamp)
	if ms.gap.Since.IsZero() || m.Info.Timestamp.After(ms.gap.From) {
		return false
	}
	return age < maxEditDelay || isDeleted(m) && age < maxDeletionDelay
}

// storeChange stores the edit or deletion that turns a stored message into the phone's copy m, if they differ.
func (c *missedChat) storeChange(ctx context.Context, m *events.Message, stored *message.Stored) error {
	if !c.gap.Recovers(m.Info.Timestamp) && !c.mayHaveChanged(m) {
		return nil
	}

	rc := c.receiver
	people := addr.People(ctx, c.client)
	p := payload.NewMessage(&m.Info, people, true)
	state, err := rc.readState(ctx, stored, &p)
	if err != nil || state.IsDeleted() {
		return err
	}

	if isDeleted(m) {
		_, err := c.replay(ctx, c.newChange(m, stored.ID, waE2E.ProtocolMessage_REVOKE), rc.accept)
		return err
	}

	// A live edit may be newer than the copy. The stored text of a send or a tap may differ from the phone's without an edit.
	hasLiveEdit := state.Edit != nil && state.Edit.Entry.At.After(c.gap.To)
	isMarked := m.IsEdit || m.RawMessage.GetProtocolMessage() != nil
	if m.Message == nil || hasLiveEdit || !isMarked && (stored.Source == payload.SourceAPI || stored.Choice != nil) {
		return nil
	}
	p.Describe(m.Message, nil)
	isPlaceholder := p.Text == nil && p.Type != stored.Type
	if isPlaceholder || isSameText(people, state.Content.Text, p.Text) && isSameText(people, state.Content.Caption, p.Caption) {
		return nil
	}

	_, err = c.replay(ctx, c.newChange(m, stored.ID, waE2E.ProtocolMessage_MESSAGE_EDIT), rc.accept)
	return err
}

// erasedAddress is what an erasure leaves of a phone number or a LID in a text.
const erasedAddress = "…"

var addressInText = regexp.MustCompile(`[0-9]{5,}|` + erasedAddress)

// isSameText reports whether two texts are equal, except where the stored one has an erased address, or a LID whose number was unknown.
func isSameText(people payload.People, stored, onPhone *string) bool {
	before := ptr.Val(stored)
	after := ptr.Val(onPhone)
	if !slices.Equal(addressInText.Split(before, -1), addressInText.Split(after, -1)) {
		return false
	}

	return slices.EqualFunc(addressInText.FindAllString(before, -1), addressInText.FindAllString(after, -1), func(a, b string) bool {
		return a == b || a == erasedAddress || people.Same(types.NewJID(a, types.HiddenUserServer), types.NewJID(b, types.DefaultUserServer))
	})
}

// newChange returns a change to m as its author would have sent it. Its own ID and time are unknown, so it gets an ID that every attempt
// repeats, and the earliest likely time.
func (ms *Missed) newChange(m *events.Message, targetID string, kind waE2E.ProtocolMessage_Type) *events.Message {
	key := &waCommon.MessageKey{ID: &targetID, FromMe: new(true)}
	content := &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{Type: &kind, Key: key, EditedMessage: m.Message}}
	change := &events.Message{Info: m.Info, Message: content, RawMessage: content}

	sum := sha256.Sum256(fmt.Append(nil, m.Info.ID, kind, ms.gap.To.UnixMicro()))
	change.Info.ID = fmt.Sprintf("%X", sum[:16])
	change.Info.Timestamp = ms.earliestChange(m)
	return change
}

// earliestChange returns the first time in the gap at which a message existed.
func (ms *Missed) earliestChange(m *events.Message) time.Time {
	if ms.gap.From.After(m.Info.Timestamp) {
		return ms.gap.From
	}
	return m.Info.Timestamp
}

// mayHaveReceipts reports whether a message is likely to have been delivered or read in the gap.
func (ms *Missed) mayHaveReceipts(m *events.Message) bool {
	return m.Info.IsFromMe && !ms.gap.Since.IsZero() && ms.gap.Since.Sub(m.Info.Timestamp) <= account.MaxMissedAge
}

// maxQueuedReceipts is well below the number of messages at which the store drops receipts.
const maxQueuedReceipts = 200

// recordReceipts queues the receipts that the phone has for a stored message. The store ignores those that aren't new.
func (ms *Missed) recordReceipts(ctx context.Context, m *events.Message) error {
	receipts, highest := receiptsIn(m, ms.earliestChange(m))
	if len(receipts) == 0 || !ms.mayHaveReceipts(m) || isDeleted(m) {
		return nil
	}
	if stored, err := ms.findStored(ctx, m); stored == nil || stored.Ack >= highest {
		return err
	}

	for _, r := range receipts {
		ms.receiver.recordDelivery(ctx, ms.client, r)
	}
	if ms.receipts++; ms.receipts < maxQueuedReceipts {
		return nil
	}
	return ms.waitForReceipts(ctx)
}

func (ms *Missed) waitForReceipts(ctx context.Context) error {
	if ms.receipts == 0 {
		return nil
	}
	ms.receipts = 0
	return ms.receiver.WaitForReceipts(ctx)
}
