package baseline

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"
)

// Texts is a command to send texts. The accounts run concurrently, and each sends its texts in sequence, as whatsmeow
// requires.
type Texts struct {
	From []string `json:"from"` // the accounts' numbers
	To   []string `json:"to"`   // recipients, assigned to the accounts round-robin
	Each int      `json:"each"`
	Text string   `json:"text"` // a counter is appended to make each text unique
}

// Sent is the result of a Texts or Files command.
type Sent struct {
	Seconds float64   `json:"seconds"`
	Waits   []float64 `json:"waits"` // latency of each message until its acknowledgement, in ms
}

// Send runs a Texts command. It fails if a text is not acknowledged.
func (p *Pool) Send(ctx context.Context, t Texts) (Sent, error) {
	waits := make([]float64, len(t.From)*t.Each)
	g, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for i, from := range t.From {
		a, err := p.account(from)
		if err != nil {
			return Sent{}, err
		}
		to := types.NewJID(t.To[i%len(t.To)], types.DefaultUserServer)
		g.Go(func() error {
			for n := range t.Each {
				text := t.Text + " " + strconv.Itoa(n)
				before := time.Now()
				if _, err := a.client.SendMessage(ctx, to, &waE2E.Message{Conversation: proto.String(text)}); err != nil {
					return fmt.Errorf("send from %s to %s: %w", from, to.User, err)
				}
				waits[i*t.Each+n] = float64(time.Since(before)) / float64(time.Millisecond)
			}
			return nil
		})
	}
	err := g.Wait()
	return Sent{Seconds: time.Since(start).Seconds(), Waits: waits}, err
}
