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

// The phone's history has each message as it is now. So an edit or a deletion from a gap shows only as a difference from the event log.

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
func (ms *Missed) storeChange(ctx context.Context, m *events.Message, stored *message.Stored) error {
	rc := ms.receiver
	people := addr.People(ctx, ms.client)
	p := payload.NewMessage(&m.Info, people, true)
	state, err := rc.readState(ctx, stored, &p)
	if err != nil || state.IsDeleted() {
		return err
	}

	if isDeleted(m) {
		_, err := ms.put(ctx, ms.newChange(m, waE2E.ProtocolMessage_REVOKE), true)
		return err
	}

	// A live edit may be newer than the copy. The stored text of a send or a tap may differ from the phone's without an edit.
	hasLiveEdit := state.Edit != nil && state.Edit.Entry.At.After(ms.gap.To)
	isMarked := m.IsEdit || m.RawMessage.GetProtocolMessage() != nil
	if m.Message == nil || hasLiveEdit || !isMarked && (stored.Source == payload.SourceAPI || stored.Choice != nil) {
		return nil
	}
	p.Describe(m.Message, nil)
	isPlaceholder := p.Text == nil && p.Type != stored.Type
	if isPlaceholder || isSameText(people, state.Content.Text, p.Text) && isSameText(people, state.Content.Caption, p.Caption) {
		return nil
	}

	edit := ms.newChange(m, waE2E.ProtocolMessage_MESSAGE_EDIT)
	p.ID = edit.Info.ID
	if k := rc.findKeyword(edit.Info.Timestamp, account.EventEdited, &p); k != nil {
		if err := rc.applyImportedOptOut(ctx, k); err != nil {
			return err
		}
	}
	_, err = ms.put(ctx, edit, ms.isUnanswered(&edit.Info))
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
func (ms *Missed) newChange(m *events.Message, kind waE2E.ProtocolMessage_Type) *events.Message {
	key := &waCommon.MessageKey{ID: &m.Info.ID, FromMe: new(true)}
	content := &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{Type: &kind, Key: key, EditedMessage: m.Message}}
	change := &events.Message{Info: m.Info, Message: content, RawMessage: content}

	sum := sha256.Sum256(fmt.Append(nil, m.Info.ID, kind, ms.gap.To.UnixMicro()))
	change.Info.ID = fmt.Sprintf("%X", sum[:16])
	if ms.gap.From.After(m.Info.Timestamp) {
		change.Info.Timestamp = ms.gap.From
	}
	return change
}
