package batches

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// maxAnswerText is how many characters of each message an Answer has.
const maxAnswerText = 300

// addAnswerTexts sets the Answer of items. It has several messages, because the first is often only a greeting.
func (r *Reader) addAnswerTexts(ctx context.Context, c ownership.Cliente, items []Item) error {
	var unread []int64
	for i := range items {
		unread = append(unread, items[i].answers...)
	}
	slices.Sort(unread)
	unread = slices.Compact(unread)

	lines := make(map[int64]string)
	for len(unread) > 0 {
		messages, covered, err := chats.Reader{Log: r.Log}.Load(ctx, c, unread)
		if err != nil {
			return err
		}
		for i := range messages {
			lines[messages[i].Sequence] = answerLine(&messages[i])
		}
		unread = unread[covered:]
	}

	for i := range items {
		var texts []string
		for _, sequence := range slices.Sorted(slices.Values(items[i].answers)) {
			if line := lines[sequence]; line != "" {
				texts = append(texts, line)
			}
		}
		items[i].Answer = strings.Join(texts, "\n")
	}
	return nil
}

// answerLine returns the start of a message's current text, or else its type in brackets. A deleted text is empty.
func answerLine(m *chats.Message) string {
	text := cmp.Or(m.Text, m.Caption)
	if text == "" {
		if kind := message.Parse(account.Event{Payload: m.JSON}).Type; kind != "text" && kind != "" {
			return "[" + kind + "]"
		}
	}

	if start := fmt.Sprintf("%.*s", maxAnswerText, text); start != text {
		return start + "…"
	}
	return text
}
