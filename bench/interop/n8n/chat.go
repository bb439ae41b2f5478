package n8n

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const (
	// sampleText breaks a node that builds JSON by concatenation, or that evaluates a message as an n8n expression.
	sampleText   = "She said \"it's 5\\6\",\n¿no? {{ 1 + 1 }} <b>&</b> 👍"
	pdfName      = "factura año 2026.pdf"
	pdfType      = "application/pdf"
	pollInterval = 200 * time.Millisecond // listing executions is expensive for n8n
)

// samplePDF returns a file that is not valid UTF-8 and is too large for one network buffer.
func samplePDF() []byte {
	stream := make([]byte, 300<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(stream) // never fails
	return slices.Concat([]byte("%PDF-1.4\n"), stream, []byte("\n%%EOF\n"))
}

func textMessage() phone.SendRequest { return phone.SendRequest{Text: sampleText} }

func pdfMessage() phone.SendRequest {
	return phone.SendRequest{Type: "document", File: &phone.Attachment{Data: samplePDF(), Mimetype: pdfType, Filename: pdfName}}
}

// isSamplePDF reports whether a message has the type and the bytes of samplePDF.
func isSamplePDF(m phone.Message) bool {
	return m.File != nil && m.File.Mimetype == pdfType && m.File.SHA256 == fmt.Sprintf("%x", sha256.Sum256(samplePDF()))
}

// chat is a conversation between a new phone and a flow.
type chat struct {
	*fixture
	flowID string
	number string                       // the phone's number
	sent   map[string]phone.SendRequest // the phone's messages, by ID
	// extraRuns is the number of executions minus the number of messages. A test run in the editor raises it, and a burst lowers it.
	extraRuns int
}

// startChat activates a flow and adds a phone to write to it.
func (f *fixture) startChat(ctx context.Context, w *flow) (c *chat, err error) {
	if c, err = f.newChat(ctx); err != nil {
		return nil, err
	}
	return c, c.activate(ctx, w)
}

// activate activates the chat's flow and waits for its webhook.
func (c *chat) activate(ctx context.Context, w *flow) (err error) {
	if err := c.awaitWebhooks(ctx, 0); err != nil { // the previous flow's webhook must not be mistaken for the new one
		return err
	}
	if c.flowID, err = c.n8n.activate(ctx, w); err != nil {
		return err
	}
	return c.awaitWebhooks(ctx, 1)
}

func (f *fixture) newChat(ctx context.Context) (*chat, error) {
	f.phones++
	c := &chat{fixture: f, number: fmt.Sprintf("549112000%04d", f.phones), sent: map[string]phone.SendRequest{}}
	_, err := f.cluster.Emulator.AddPhone(ctx, c.number, "Ana")
	return c, err
}

// write sends messages from the phone to the account.
func (c *chat) write(ctx context.Context, messages ...phone.SendRequest) error {
	for _, m := range messages {
		m.To = cluster.NumberOf(accountID)
		id, err := c.cluster.Emulator.Write(ctx, c.number, m)
		if err != nil {
			return err
		}
		c.sent[id] = m
	}
	return nil
}

// webhooks returns the account's webhooks.
func (f *fixture) webhooks(ctx context.Context) ([]cluster.Webhook, error) {
	var out struct{ Webhooks []cluster.Webhook }
	header := http.Header{"X-Api-Key": {f.client.APIKey}, "X-Cliente-Id": {accountID.String()}}
	err := callJSON(ctx, http.DefaultClient, http.MethodGet, f.api+"/webhooks", header, nil, &out)
	return out.Webhooks, err
}

// awaitWebhooks waits until the account has exactly n webhooks, none of which has an undelivered event.
func (f *fixture) awaitWebhooks(ctx context.Context, n int) error {
	return testkit.AwaitEvery(ctx, pollInterval, fmt.Sprintf("%d idle webhooks", n), func(ctx context.Context) (bool, string, error) {
		all, err := f.webhooks(ctx)
		busy := slices.ContainsFunc(all, func(w cluster.Webhook) bool { return w.Waiting+w.Dead > 0 })
		return len(all) == n && !busy, fmt.Sprintf("%+v", all), err
	})
}

// awaitExecutions waits until the flow has finished an execution for each of the phone's messages, and returns the executions. It
// fails if there are more, or if one has another status.
func (c *chat) awaitExecutions(ctx context.Context, status string) (all []execution, err error) {
	want := len(c.sent) + c.extraRuns
	err = testkit.AwaitEvery(ctx, pollInterval, "an execution for each message", func(ctx context.Context) (bool, string, error) {
		var err error
		all, err = c.n8n.executions(ctx, c.flowID)
		return len(all) >= want && !slices.ContainsFunc(all, func(e execution) bool { return !e.finished() }), fmt.Sprint(all), err
	})
	if err == nil && (len(all) != want || slices.ContainsFunc(all, func(e execution) bool { return e.Status != status })) {
		err = fmt.Errorf("the executions are %v, want %d with the status %s", all, want, status)
	}
	return all, err
}

// awaitInbox waits until the phone shows at least n messages, and returns them.
func (c *chat) awaitInbox(ctx context.Context, n int) (inbox []phone.Message, err error) {
	err = testkit.Await(ctx, fmt.Sprintf("%d messages on the phone", n), func(ctx context.Context) (bool, string, error) {
		var err error
		inbox, err = c.cluster.Emulator.Inbox(ctx, c.number)
		return len(inbox) >= n, fmt.Sprint(len(inbox)), err
	})
	return inbox, err
}

// checkEchoes checks that each of the phone's messages has caused one execution with the given status, and exactly one reply.
func (c *chat) checkEchoes(ctx context.Context, status string) ([]execution, error) {
	if _, err := c.awaitExecutions(ctx, status); err != nil {
		return nil, err
	}
	// Once the webhook's queue is empty, no repeated delivery can start another execution, so the second count is final.
	if err := c.awaitWebhooks(ctx, 1); err != nil {
		return nil, err
	}
	executions, err := c.awaitExecutions(ctx, status)
	if err != nil {
		return nil, err
	}
	inbox, err := c.awaitInbox(ctx, len(c.sent))
	if err != nil {
		return nil, err
	}
	if len(inbox) != len(c.sent) {
		return nil, fmt.Errorf("the phone shows %d replies to %d messages", len(inbox), len(c.sent))
	}
	for id, sent := range c.sent {
		i := slices.IndexFunc(inbox, func(m phone.Message) bool { return m.ReplyTo != nil && m.ReplyTo.ID == id })
		switch {
		case i < 0:
			err = errors.Join(err, fmt.Errorf("no reply quotes message %s", id))
		case sent.File == nil && inbox[i].Text != replyPrefix+sent.Text:
			err = errors.Join(err, fmt.Errorf("the reply is %q, want %q", inbox[i].Text, replyPrefix+sent.Text))
		case sent.File != nil && (!isSamplePDF(inbox[i]) || inbox[i].File.Filename != pdfName):
			err = errors.Join(err, fmt.Errorf("the reply's file is %+v, want the PDF that the phone sent", inbox[i].File))
		}
	}
	return executions, err
}
