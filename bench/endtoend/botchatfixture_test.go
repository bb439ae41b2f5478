package endtoend_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
)

// botChat is Ana's conversation with one of the guide's bots. The test plays Ana, the shop and the model.
type botChat struct {
	*outboxFixture
	recorder  *burstRecorder
	questions chan modelQuestion
	outage    atomic.Int64 // the status with which the model fails, or 0
	failures  atomic.Int64
}

// modelQuestion is a request to the model that waits for its reply.
type modelQuestion struct {
	turns []string
	reply chan string
}

func startBotChat(t *testing.T, command []string, env ...string) *botChat {
	c := &botChat{outboxFixture: joinShared(t, cluster.SQLite, 1).withOutbox(), questions: make(chan modelQuestion, 100)}
	c.recorder = c.startGuideBot(command, 1, startFakeModel(t, c.complete), env...)
	return c
}

func (c *botChat) complete(ctx context.Context, turns []string) (string, int) {
	if status := c.outage.Load(); status != 0 {
		c.failures.Add(1)
		return "", int(status)
	}

	q := modelQuestion{turns, make(chan string, 1)}
	c.questions <- q
	select {
	case reply := <-q.reply:
		return reply, http.StatusOK
	case <-ctx.Done():
		return "", http.StatusGatewayTimeout
	}
}

func (c *botChat) writes(text string) (id string) { return c.sends(phone.SendRequest{Text: text}) }

func (c *botChat) sends(m phone.SendRequest) (id string) {
	c.t.Helper()
	m.To = cluster.NumberOf(c.c)
	return c.receive(c.c, c.ana, m)
}

// sendsRaw sends a waE2E.Message in its JSON form.
func (c *botChat) sendsRaw(message string) { c.sends(phone.SendRequest{Raw: json.RawMessage(message)}) }

func (c *botChat) edits(id, text string) {
	c.t.Helper()
	_, err := c.Emulator.Edit(waitCtx(c.t), c.ana, phone.SendRequest{ID: id, Text: text})
	c.must(err)
	c.waitBody(c.c, "/messages/"+id, `"edited":{`)
}

func (c *botChat) deletes(id string) {
	c.t.Helper()
	_, err := c.Emulator.Revoke(waitCtx(c.t), c.ana, phone.SendRequest{ID: id})
	c.must(err)
	c.waitBody(c.c, "/messages/"+id, `"revoked":{`)
}

// modelIsTold waits until the model gets these turns, which alternate between Ana and the shop. On a busy machine, the bot may first ask
// about a part of them. The reply to that must never reach Ana.
func (c *botChat) modelIsTold(turns ...string) (q modelQuestion) {
	c.t.Helper()
	for ctx := waitCtx(c.t); ; q.andReplies("A stale reply") {
		select {
		case q = <-c.questions:
		case <-ctx.Done():
			c.t.Fatalf("the model was told\n%q, want\n%q", q.turns, turns)
		}
		if slices.Equal(q.turns, turns) {
			return q
		}
	}
}

func (q modelQuestion) andReplies(text string) { q.reply <- text }

// phoneShows waits until the bot has handled every burst, and compares what Ana has received.
func (c *botChat) phoneShows(texts ...string) {
	c.t.Helper()
	c.waitIdle(c.recorder)
	c.wantChat(c.ana, texts...)
	if len(c.questions) > 0 {
		c.t.Errorf("the model was also told %q", (<-c.questions).turns)
	}
}

// timesTyping returns how often the account has shown "typing…".
func (f *outboxFixture) timesTyping() int {
	f.t.Helper()
	events, err := f.Emulator.Events(waitCtx(f.t), 0)
	f.must(err)
	return len(slices.DeleteFunc(events, func(e referee.Event) bool { return e.Number != cluster.NumberOf(f.c) || e.Detail != "composing" }))
}
