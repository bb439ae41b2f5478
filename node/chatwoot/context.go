package chatwoot

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/payload"
)

const (
	// maxWithheld is how many withheld messages a note shows. They are looked for among the chat's last withheldDepth messages.
	maxWithheld   = 5
	withheldDepth = 50
	// maxLine limits one message in a note, in characters. maxNote limits the note in bytes, because Chatwoot accepts 150,000 characters.
	maxLine = 2000
	maxNote = 100_000
)

// earlierMessage is a message as the API lists it.
type earlierMessage struct {
	payload.Message
	DisplayText string `json:"display_text"`
}

// addContext posts a note with the messages that came before an incoming one, and that agents haven't seen. The note must follow the
// message, because Chatwoot greets only in a conversation without outgoing messages or notes.
func (c client) addContext(ctx context.Context, e *account.Event, m *payload.Message, conversation int64) error {
	withheld, err := c.Store.Withheld(ctx, c.webhook, m.Addresses(), maxWithheld)
	if err != nil {
		return err
	}
	contacts, err := c.Store.ContactsAt(ctx, c.webhook, m.Addresses())
	hasWritten := slices.ContainsFunc(contacts, func(k account.ChatwootContact) bool { return k.HasWritten })
	if err != nil || hasWritten && len(withheld) == 0 {
		return err
	}

	history := c.webhook.Chatwoot.HistoryMessages
	if hasWritten {
		history = 0
	}
	earlier, err := c.unseenMessages(ctx, e, m, history, withheld)
	if err == nil && len(earlier) > 0 {
		err = c.postNote(ctx, e.ID+" context", m.Chat, &draft{conversation: conversation, content: c.transcript(earlier)})
	}
	if err != nil {
		return err
	}
	return c.Store.MarkWritten(ctx, c.webhook, m.Addresses())
}

// unseenMessages returns the withheld messages, and those of the last history messages before an event that Chatwoot lacks, newest first.
func (c client) unseenMessages(
	ctx context.Context, e *account.Event, m *payload.Message, history int, withheld []account.ChatwootMessage,
) (unseen []earlierMessage, err error) {
	if history == 0 && len(withheld) == 0 {
		return nil, nil
	}
	list, err := c.Accounts.MessagesBefore(ctx, c.cliente(), m.Addresses(), e, max(history, withheldDepth))
	if err != nil {
		return nil, err
	}

	for i, text := range list {
		var earlier earlierMessage
		if err := json.Unmarshal(text, &earlier); err != nil {
			return nil, err
		}
		isWithheld := earlier.FromMe && slices.ContainsFunc(withheld, func(w account.ChatwootMessage) bool { return w.WhatsAppID == earlier.ID })
		if i >= history && !isWithheld {
			continue
		}

		posted, err := c.findOriginal(ctx, m, earlier.ID)
		if err != nil {
			return nil, err
		}
		if posted.ID == 0 {
			unseen = append(unseen, earlier)
		}
	}
	return unseen, nil
}

// transcript returns the note for messages that are sorted newest first. If they don't fit, it omits the oldest.
func (c client) transcript(messages []earlierMessage) string {
	var paragraphs []string
	var size int
	for _, m := range messages {
		text := fmt.Sprintf("%.*s", maxLine, m.DisplayText)
		if len(text) < len(m.DisplayText) {
			text += "…"
		}
		paragraph := fmt.Sprintf("**%s**, %s:\n%s", c.authorOf(&m.Message), c.timeOf(&m.Message), toMarkdown(text))

		if size += len(escape(strings.ReplaceAll(paragraph, "`", " "))); size > maxNote { // without code, escaping adds the most
			break
		}
		paragraphs = append(paragraphs, paragraph)
	}

	slices.Reverse(paragraphs)
	return c.translate("Earlier in this chat:") + "\n\n" + strings.Join(paragraphs, "\n\n")
}

// describeDelay returns a line with the time of a missed message if Chatwoot already shows a newer one, and otherwise "". Chatwoot dates
// and sorts messages by their arrival.
func (c client) describeDelay(ctx context.Context, e *account.Event, m *payload.Message) (string, error) {
	if !m.Missed {
		return "", nil
	}
	list, err := c.Accounts.MessagesBefore(ctx, c.cliente(), m.Addresses(), e, withheldDepth)
	if err != nil {
		return "", err
	}

	for _, text := range list {
		var other payload.Message
		if err := json.Unmarshal(text, &other); err != nil {
			return "", err
		}
		if other.At <= m.At { // the format sorts by time
			continue
		}

		switch posted, err := c.findOriginal(ctx, m, other.ID); {
		case err != nil:
			return "", err
		case posted.ID != 0:
			return fmt.Sprintf(c.translate("[Arrived late, written %s]"), c.timeOf(m)), nil
		}
	}
	return "", nil
}

func (c client) timeOf(m *payload.Message) string {
	at, _ := time.Parse(time.RFC3339, m.At) // formatted by package payload
	return at.Format(c.translate("2 Jan 2006 15:04 MST"))
}
