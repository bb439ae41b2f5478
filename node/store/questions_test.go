package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/eventlog"
)

const asksWhen = `{"id":"%s","callback_data":"order-7","choices":{"kind":"list","options":[{"id":"a","title":"Hoy","description":""}]}}`

// asking returns the send of a message with remarks to Ana.
func asking(key string) account.Send {
	id := account.MarkedID("3EB0" + strings.Repeat(key, 18)[:18])
	return account.Send{
		Key: key, MessageID: id, EventName: account.EventSent, Event: fmt.Sprintf(asksWhen, id), Chat: [2]string{ana, "900000000002@lid"},
		Remarks: account.Remarks{CallbackData: "order-7", Choices: new(account.Choices)},
	}
}

// TestQuestionsOutliveTheirOwner checks that the next owner knows which chats have a question as their last message, until the account
// writes there, the question is old, or its chat is deleted.
func TestQuestionsOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, device, _ := paired(t, s, 5, 10, "5491100000001")
		asked := asking("1")
		if _, err := reserve(ctx, a, stores(device), asked); err != nil {
			t.Fatal(err)
		}
		next, device, _ := paired(t, s, 5, 20, "5491100000001")
		for when, a := range map[string]*Account{"at once": a, "at the next owner": next} {
			if got := a.Questions.Question("900000000002@lid", ana); got.MessageID != asked.MessageID || time.Since(got.AskedAt) > time.Hour {
				t.Errorf("%s: %+v", when, got)
			}
			if got := a.Questions.Question("5491100000003@s.whatsapp.net"); got != (account.Question{}) {
				t.Errorf("%s, another chat has %+v", when, got)
			}
		}
		if got, err := next.Messages.Choices(ctx, asked.MessageID); err != nil || got == nil ||
			got.Kind != "list" || got.Options[0].Title != "Hoy" {
			t.Errorf("%+v, %v", got, err)
		}
		if got, err := next.Messages.Choices(ctx, "3EB0"+strings.Repeat("0", 18)); err != nil || got != nil {
			t.Errorf("a message without choices has %+v, %v", got, err)
		}
		left := func(when string, want string) {
			t.Helper()
			if n := column(t, s, "SELECT count(*) FROM questions")[0]; n != want || (next.Questions.Question(ana).MessageID != "") != (want == "1") {
				t.Errorf("%s, %s questions are stored, want %s, and %+v is cached", when, n, want, next.Questions.Question(ana))
			}
		}
		reaction := account.Send{Key: "r", MessageID: "R", EventName: account.EventReaction, Event: "{}", Chat: asked.Chat}
		if _, err := reserve(ctx, next, stores(device), reaction); err != nil {
			t.Fatal(err)
		}
		left("after a reaction", "1")
		plain := account.Send{Key: "p", MessageID: "P", EventName: account.EventSent, Event: "{}", Chat: asked.Chat}
		if _, err := reserve(ctx, next, stores(device), plain); err != nil {
			t.Fatal(err)
		}
		left("after another message", "0")
		for i, end := range []func() error{
			func() error { return next.Questions.EndQuestion(ctx, ana) },
			func() error { return next.Purge.ForgetPerson(ctx, []string{ana}, func([]byte) {}) },
			func() error {
				if n, err := s.Pruner.ForgetQuestions(ctx, time.Hour, 10); n != 0 || err != nil {
					t.Errorf("%d questions of this hour are forgotten: %v", n, err)
				}
				_, err := s.Pruner.ForgetQuestions(ctx, -time.Hour, 10)
				next.Questions.Clear() // as if it were read again
				return err
			},
		} {
			if _, err := reserve(ctx, next, stores(device), asking(fmt.Sprint(i+2))); err != nil {
				t.Fatal(err)
			}
			left("asked again", "1")
			if err := end(); err != nil {
				t.Fatal(err)
			}
			left(fmt.Sprint("end ", i), "0")
		}
	})
}

// TestQuestionsInMemoryAreBounded checks that an account caches the latest questions.
func TestQuestionsInMemoryAreBounded(t *testing.T) {
	t.Parallel()
	s, ctx := open(t, newSQLite(t), "n1"), deadline(t)
	a, _, _ := paired(t, s, 5, 10, "5491100000001")
	var rows [][3]any
	chats := []string{ana}
	for i := range eventlog.MaxQuestions {
		askedAt := time.Now().Add(time.Duration(i-eventlog.MaxQuestions) * time.Second)
		rows, chats = append(rows, [3]any{fmt.Sprint(i), "Q", askedAt.UnixMicro()}), append(chats, fmt.Sprint(i))
	}
	stored, err := json.Marshal(rows)
	if err := errors.Join(err, a.Questions.Restore(stored)); err != nil {
		t.Fatal(err)
	}
	asked := asking("1")
	if err := a.Questions.RecordSend(ctx, &asked); err != nil {
		t.Fatal(err)
	}
	cached := len(slices.DeleteFunc(chats, func(chat string) bool { return a.Questions.Question(chat) == account.Question{} }))
	newest, oldest := a.Questions.Question(ana), a.Questions.Question("0")
	if cached != eventlog.MaxQuestions || newest.MessageID != asked.MessageID || oldest != (account.Question{}) {
		t.Errorf("%d questions, the new one %+v, the oldest %+v", cached, newest, oldest)
	}
}

// TestCallbackData checks that each event about how far a message has got has what its sender wants back, whichever node stores it, and
// that other messages have no such field.
func TestCallbackData(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, stores, e := listening(t, s, 5, 10)
		asked := asking("1")
		if _, err := reserve(ctx, a, stores, asked); err != nil {
			t.Fatal(err)
		}
		a.Log.Receipt(account.Receipt{MessageIDs: []string{asked.MessageID}, Ack: account.AckServer, At: time.Now()})
		e.until(t, "the first ack", func() bool { return len(e.names()) == 2 })
		b, _, f := listening(t, open(t, url, "n2"), 5, 20)
		b.Log.Receipt(account.Receipt{MessageIDs: []string{asked.MessageID, "PLAIN"}, Ack: account.AckRead, At: time.Now()})
		f.until(t, "the other acks", func() bool { return len(f.names()) == 2 })
		for _, payload := range column(t, s, "SELECT payload FROM events WHERE event = 'message.ack'") {
			if has := strings.Contains(payload, `"callback_data":"order-7"`); has == strings.Contains(payload, "PLAIN") {
				t.Error(payload)
			}
		}
	})
}
