package baseline

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/errgroup"
)

// Texts is a command to send texts. The accounts run concurrently, and each sends its texts in sequence, as whatsmeow
// requires.
type Texts struct {
	From  []string `json:"from"`  // the accounts' numbers
	Texts [][]Text `json:"texts"` // one list for each account
}

// Text is one message of a Texts command.
type Text struct {
	To   string `json:"to"` // a phone number or a group's JID
	Text string `json:"text"`
}

// Sent is the result of a Texts or Files command.
type Sent struct {
	Seconds float64   `json:"seconds"`
	Waits   []float64 `json:"waits"` // latency of each message until its acknowledgement, in ms
}

// Send runs a Texts command. It fails if a text is not acknowledged.
func (p *Pool) Send(ctx context.Context, t Texts) (Sent, error) {
	waits := make([][]float64, len(t.From))
	g, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for i, from := range t.From {
		a, err := p.account(from)
		if err != nil {
			return Sent{}, err
		}

		g.Go(func() error {
			for _, text := range t.Texts[i] {
				before := time.Now()
				if _, err := a.client.SendMessage(ctx, jidOf(text.To), &waE2E.Message{Conversation: &text.Text}); err != nil {
					return fmt.Errorf("send from %s to %s: %w", from, text.To, err)
				}
				waits[i] = append(waits[i], float64(time.Since(before))/float64(time.Millisecond))
			}
			return nil
		})
	}

	err := g.Wait()
	return Sent{Seconds: time.Since(start).Seconds(), Waits: slices.Concat(waits...)}, err
}

// jidOf returns the JID of a Text's recipient.
func jidOf(to string) types.JID {
	user, server, _ := strings.Cut(to, "@")
	return types.NewJID(user, cmp.Or(server, types.DefaultUserServer))
}

// Question starts the texts that accounts reply to.
const Question = "question"

// ReplyID returns the ID of the reply to a question.
func ReplyID(questionID string) string { return "A" + questionID }

// reply sends a question's text back to its chat. It must run in the event handler, which holds back the account's next message:
// whatsmeow forks a Signal session if it decrypts a contact's message while it encrypts one for that contact.
func (a *account) reply(question *events.Message) {
	reply := &waE2E.Message{Conversation: new("reply to " + question.Message.GetConversation())}
	extra := whatsmeow.SendRequestExtra{ID: ReplyID(question.Info.ID)}
	if _, err := a.client.SendMessage(context.Background(), question.Info.Chat, reply, extra); err != nil {
		slog.Error("replying failed", "question", question.Info.ID, "err", err)
	}
}
