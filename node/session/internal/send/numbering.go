package send

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// The Cloud API allows three buttons per message, so bots split a longer question into several messages. Buttons go out as numbered text,
// and the parts must share one numbering, or an answer would be ambiguous. The offset is stored in each part's event, which is written
// together with the send, so every node derives the same numbers.

const (
	// numberingWindow is how soon a button message must follow another one to continue its numbering.
	numberingWindow = 10 * time.Second
	// MaxSharedOptions limits the options in one numbering, and so the messages that are read to match an answer.
	MaxSharedOptions = 100
)

// menuLine matches the number at the start of a menu's line, as in "0. Back", "*9)* Stop", "2 - Hours" or with a keycap emoji.
var menuLine = regexp.MustCompile(`(?m)^[ *_(\[]*(\d{1,3})[*_]*(?:(?:[.)\]]| ?[-–] ?)[^\d ]|(?:[.)\]]| [-–]) |\x{fe0f}?\x{20e3})`)

// withShownNumbers returns choices, which may be nil, with the numbers that a text gives its options. A menu often ends with 0 or 9.
func withShownNumbers(choices *account.Choices, text string) *account.Choices {
	if choices == nil || strings.Contains(text, choices.Lines()) {
		return choices
	}

	shown := *choices
	shown.Numbers = nil
	differs := false
	for i, line := range menuLine.FindAllStringSubmatch(text, len(choices.Options)+1) {
		number, _ := strconv.Atoi(line[1])
		shown.Numbers = append(shown.Numbers, number)
		differs = differs || number != i+1
	}

	if !differs || len(shown.Numbers) != len(choices.Options) {
		return choices
	}
	return &shown
}

// MenuLabels returns what the numbered lines of a text say, by their number.
func MenuLabels(text string) map[int]string {
	labels := make(map[int]string)
	for line := range strings.Lines(text) {
		if found := menuLine.FindStringSubmatch(line); found != nil {
			number, _ := strconv.Atoi(found[1])
			_, label, _ := strings.Cut(line, found[1])
			labels[number] += strings.Trim(label, " \r\n*_.)]-–\ufe0f\u20e3")
		}
	}
	return labels
}

// continueNumbering renumbers the options of a button message that continues a question. The caller holds the send
// lock, so the previous part is already stored.
func (d *delivery) continueNumbering(ctx context.Context) error {
	if d.send.Annotations.Choices == nil || d.send.Annotations.Choices.SharedSince.IsZero() {
		return nil
	}
	choices, text := *d.send.Annotations.Choices, textOf(d.content)
	if text == nil {
		return nil
	}
	lines := choices.Lines()
	at := strings.LastIndex("\n\n"+*text, "\n\n"+lines) // the options are a paragraph of their own
	if at < 0 {
		return nil
	}
	switch stored, err := d.sender.store.Choices(ctx, d.send.MessageID); {
	case err != nil:
		return err
	case stored != nil: // a retry
		choices.Offset, choices.Follows = stored.Offset, stored.Follows
	default:
		previous, err := d.openButtons(ctx, numberingWindow+time.Since(choices.SharedSince))
		if err != nil || previous == nil {
			return err
		}
		choices.Offset, choices.Follows = previous.Choices.Offset+len(previous.Choices.Options), previous.ID
		if choices.Offset+len(choices.Options) > MaxSharedOptions {
			return nil
		}
	}
	*text = (*text)[:at] + choices.Lines() + (*text)[at+len(lines):]
	d.send.Annotations.Choices = &choices
	return nil
}

// openButtons returns the chat's latest question if it has buttons, was sent within age, and has no answer. In a direct chat any message
// is an answer; in a group only a choice is.
func (d *delivery) openButtons(ctx context.Context, age time.Duration) (*message.Stored, error) {
	client, err := d.sender.conn.CurrentClient()
	if err != nil {
		return nil, account.ErrNotReady
	}
	chat := addr.OfChat(addr.People(ctx, client), d.to, types.EmptyJID)
	events, err := d.sender.store.RecentMessages(ctx, age, chat...)
	if err != nil {
		return nil, err
	}
	for _, p := range message.ParseAll(events) {
		switch {
		case !slices.Contains(chat, p.Chat):
		case !p.FromMe && (!p.Group || p.Choice != nil), p.Choices != nil && p.Choices.Kind != account.ButtonChoices:
			return nil, nil
		case p.Choices != nil:
			return p, nil
		}
	}
	return nil, nil
}

// textOf returns the text or caption of a message that offers choices, or nil if it has none.
func textOf(m *waE2E.Message) *string {
	switch b := payload.Classify(m).Body().(type) {
	case *waE2E.ExtendedTextMessage:
		return b.Text
	case *waE2E.ImageMessage:
		return b.Caption
	case *waE2E.VideoMessage:
		return b.Caption
	case *waE2E.DocumentMessage:
		return b.Caption
	}
	return nil
}
