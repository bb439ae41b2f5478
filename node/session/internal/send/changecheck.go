package send

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/rivo/uniseg"
	"go.mau.fi/util/emojirunes"
	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// WhatsApp acknowledges every edit, deletion, reaction, pin and vote, and phones silently ignore those that make no sense. This
// file rejects them beforehand, as far as the stored message allows. Sender.send still replays a request that was
// delivered earlier.

// changeTarget returns the message that m changes, or an error if the change can't have an effect.
func (b *builder) changeTarget(
	ctx context.Context, client *whatsmeow.Client, people payload.People, chat types.JID, m *account.Message,
) (targetMessage, error) {
	c, fallback := m.Change, people.Own
	if c.Kind == account.React {
		fallback = types.EmptyJID
		if err := CheckEmoji(c.Emoji); err != nil {
			return targetMessage{}, err
		}
	}
	target, err := b.findInLog(ctx, people, chat, c.Of)
	if err == nil && target.stored == nil {
		err = b.checkUnlogged(ctx, people, chat, &target)
	}
	if err == nil && target.stored == nil {
		err = checkWithoutContent(c.Kind, &target)
	}
	if err == nil && target.stored != nil {
		err = checkLinkedNumber(people, target.stored)
	}
	if err == nil {
		err = target.assumeAuthor(people, chat, fallback)
	}
	if err == nil {
		err = checkChange(c.Kind, chat, &target)
	}
	if err == nil && target.stored != nil {
		err = b.checkStillShown(ctx, client, people, chat, m, &target)
	}
	return target, err
}

// checkUnlogged checks a target that the event log doesn't have as a message of this chat. If the account sent it with a file, the file
// record, which outlives the event, still gives its chat and age.
func (b *builder) checkUnlogged(ctx context.Context, people payload.People, chat types.JID, target *targetMessage) error {
	if err := target.mismatchError(); err != nil {
		return err
	}
	if err := b.checkNotAlbum(ctx, target.id); err != nil {
		return err
	}
	events, err := b.store.EventsWithID(ctx, target.id, possibleAuthors(people, chat, target.author)...)
	if err != nil {
		return err
	}
	if len(events) > 0 {
		return fmt.Errorf("%w: %s is the ID of a %s event: use the ID of the original message",
			account.ErrInvalidMessage, target.id, events[0].Name)
	}
	if !target.author.IsEmpty() && !people.Same(people.Own, target.author) {
		return nil
	}
	file, ok, err := b.store.File(ctx, target.id, people.Own.String())
	if err != nil || !ok {
		return err
	}
	target.author, target.at, target.otherChat = people.Own, file.At, !addr.SameChat(people, chat, file.Chat)
	return target.mismatchError()
}

// checkLinkedNumber rejects a direct message from or to a previous number of the account, because the person's phone has it in another
// chat. A group is the same chat for both numbers.
func checkLinkedNumber(people payload.People, p *message.Stored) error {
	if !p.Group && p.Own != "" && p.Own != people.Own.User {
		return fmt.Errorf("%w: message %s belongs to a number that the account was linked to before", account.ErrInvalidMessage, p.ID)
	}
	return nil
}

// checkWithoutContent checks that a change can be built although the event log doesn't have its target.
func checkWithoutContent(kind account.ChangeKind, target *targetMessage) error {
	switch {
	case kind == account.Vote:
		return target.unknownError()
	case (kind == account.Pin || kind == account.Unpin) && target.author.IsEmpty(): // either person is a likely author
		return target.senderRequiredError()
	}
	return nil
}

// checkChange checks a change against the author, type and age of its target.
func checkChange(kind account.ChangeKind, chat types.JID, target *targetMessage) error {
	olderThan := func(window time.Duration) bool { return !target.at.IsZero() && time.Since(target.at) > window }
	switch kind {
	case account.Edit, account.EditCaption:
		switch {
		case !target.mine:
			return fmt.Errorf("%w: only the account's own messages can be edited", account.ErrInvalidMessage)
		case olderThan(account.EditWindow):
			return account.ErrEditClosed
		case target.stored != nil:
			return checkEditable(kind, target.stored)
		}
	case account.Revoke:
		switch {
		case !target.mine && chat.Server != types.GroupServer:
			return fmt.Errorf("%w: in a direct chat, only the account's own messages can be deleted for everyone", account.ErrInvalidMessage)
		case olderThan(account.DeleteWindow):
			return account.ErrDeleteClosed
		}
	}
	return nil
}

// checkEditable checks that a message has the text or the caption that an edit replaces.
func checkEditable(kind account.ChangeKind, p *message.Stored) error {
	hasCaption := p.Type == "image" || p.Type == "video" || p.Type == "document"
	switch {
	case p.ViewOnce:
		return fmt.Errorf("%w: a view-once message can't be edited", account.ErrInvalidMessage)
	case p.Choices != nil && p.Choices.Native:
		return fmt.Errorf("%w: a message with native buttons can't be edited", account.ErrInvalidMessage)
	case p.Forwarded:
		return fmt.Errorf("%w: a forwarded message can't be edited", account.ErrInvalidMessage)
	case p.Media != nil && p.Media.VideoNote:
		return fmt.Errorf("%w: a video note can't be edited", account.ErrInvalidMessage)
	case kind == account.Edit && p.Type == "text", kind == account.EditCaption && hasCaption:
		return nil
	case kind == account.EditCaption && p.Media == nil:
		return account.ErrNoFile
	case hasCaption:
		return fmt.Errorf("%w: message %s has a file: send caption instead of message", account.ErrInvalidMessage, p.ID)
	}
	return fmt.Errorf("%w: a message of type %s can't be edited", account.ErrInvalidMessage, p.Type)
}

// checkStillShown checks that phones have the stored target of m, and haven't deleted it. It sets target.shown.
func (b *builder) checkStillShown(
	ctx context.Context, client *whatsmeow.Client, people payload.People, chat types.JID, m *account.Message, target *targetMessage,
) error {
	state, err := b.applyChanges(ctx, people, chat, target)
	target.shown = state.Content
	switch {
	case err != nil:
		return err
	case target.stored.IsRejected():
		return fmt.Errorf("%w: message %s was never delivered", account.ErrInvalidMessage, target.id)
	case !state.IsDeleted():
		return nil
	}
	if m.Change != nil && m.Change.Kind == account.Revoke { // the deletion may be this request's earlier attempt, which must be able to finish
		if _, retry, err := b.sends.StoredSend(ctx, m.Key); retry || err != nil {
			return err
		}
	}

	var others []types.JID
	for _, d := range state.Deletions {
		if d.SameAuthor(&target.stored.Message) {
			return account.ErrMessageDeleted
		}
		by, _ := types.ParseJID(d.From) // valid, because a node wrote it
		others = append(others, by)
	}

	// Any member can send a deletion, but phones obey only admins. A forged one must not protect spam from a real one.
	if byAdmin, err := b.rosters.HasAdmin(ctx, client, chat, others); err != nil || !byAdmin {
		return err
	}
	return account.ErrMessageDeleted
}

// CheckEmoji returns ErrInvalidMessage unless a reaction is one emoji, or empty.
func CheckEmoji(emoji string) error {
	if emoji != "" && !isOneEmoji(emoji) {
		return fmt.Errorf(`%w: emoji must be exactly one emoji, or "" to remove the reaction`, account.ErrInvalidMessage)
	}
	return nil
}

// isOneEmoji reports whether a text is a single emoji, including flags, keycaps, skin tones and joined sequences.
func isOneEmoji(text string) bool {
	const maxBytes = 64 // the longest emoji has 35
	if len(text) > maxBytes || uniseg.GraphemeClusterCount(text) != 1 {
		return false
	}
	runes := []rune(text)
	switch first := runes[0]; {
	case strings.ContainsRune("0123456789#*", first):
		return text[1:] == "\ufe0f\u20e3" || text[1:] == "\u20e3"
	case unicode.Is(unicode.Regional_Indicator, first):
		return len(runes) == 2 && unicode.Is(unicode.Regional_Indicator, runes[1])
	case unicode.In(first, unicode.M, unicode.Cf): // a joiner or a selector alone
		return false
	}
	return !slices.ContainsFunc(runes, func(r rune) bool {
		isRecent := r >= 0x1fa70 && r <= 0x1faff                      // Unicode adds new emoji to this block
		return !emojirunes.Is(r) && !isRecent && r != '©' && r != '®' // the library omits these two
	})
}
