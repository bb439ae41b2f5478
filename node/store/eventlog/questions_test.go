package eventlog_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/storetest"
)

const questionPayload = `{"id":"%s","callback_data":"order-7",` +
	`"choices":{"kind":"list","options":[{"id":"a","title":"Hoy","description":""}]}}`

// questionSend returns a send to Ana with choices and callback data.
func questionSend(key string) account.Send {
	id := account.MarkedID("3EB0" + strings.Repeat(key, 18)[:18])
	return account.Send{
		Key: key, MessageID: id, EventName: account.EventSent, Event: fmt.Sprintf(questionPayload, id),
		Chat:        [2]string{storetest.Ana, "900000000002@lid"},
		Annotations: account.Annotations{CallbackData: "order-7", Choices: new(account.Choices)},
	}
}

// TestQuestionsSurviveATakeover checks that the next owner knows which chats have a question as their last message. A
// question ends when the account sends another message there, when it expires, or when the person is forgotten.
func TestQuestionsSurviveATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		question := questionSend("1")
		if _, err := storetest.Reserve(ctx, a, storetest.Stores(device), question); err != nil {
			t.Fatal(err)
		}
		next, device, _ := storetest.PairedAccount(t, s, 5, 20, "5491100000001")
		for when, a := range map[string]*store.Account{"immediately": a, "after a takeover": next} {
			if got := a.Questions.Question("900000000002@lid", storetest.Ana); got.MessageID != question.MessageID ||
				time.Since(got.AskedAt) > time.Hour {
				t.Errorf("%s: %+v", when, got)
			}
			if got := a.Questions.Question("5491100000003@s.whatsapp.net"); got != (account.Question{}) {
				t.Errorf("%s, another chat has %+v", when, got)
			}
		}
		if got, err := next.Messages.Choices(ctx, question.MessageID); err != nil || got == nil ||
			got.Kind != "list" || got.Options[0].Title != "Hoy" {
			t.Errorf("got %+v, %v", got, err)
		}
		if got, err := next.Messages.Choices(ctx, "3EB0"+strings.Repeat("0", 18)); err != nil || got != nil {
			t.Errorf("a message without choices has %+v, %v", got, err)
		}
		expectStored := func(when string, want string) {
			t.Helper()
			if n := storetest.Column(t, s, "SELECT count(*) FROM questions")[0]; n != want ||
				(next.Questions.Question(storetest.Ana).MessageID != "") != (want == "1") {
				t.Errorf("%s, %s questions are stored, want %s, and %+v is cached", when, n, want, next.Questions.Question(storetest.Ana))
			}
		}
		reaction := account.Send{Key: "r", MessageID: "R", EventName: account.EventReaction, Event: "{}", Chat: question.Chat}
		if _, err := storetest.Reserve(ctx, next, storetest.Stores(device), reaction); err != nil {
			t.Fatal(err)
		}
		expectStored("after a reaction", "1")
		plain := account.Send{Key: "p", MessageID: "P", EventName: account.EventSent, Event: "{}", Chat: question.Chat}
		if _, err := storetest.Reserve(ctx, next, storetest.Stores(device), plain); err != nil {
			t.Fatal(err)
		}
		expectStored("after another message", "0")
		for i, end := range []func() error{
			func() error { return next.Questions.EndQuestion(ctx, storetest.Ana) },
			func() error { return next.Purge.ErasePerson(ctx, []string{storetest.Ana}, func([]byte) {}) },
			func() error {
				if n, err := s.Pruner.PruneTable(ctx, "questions", time.Hour, 10); n != 0 || err != nil {
					t.Errorf("pruned %d recent questions, want 0: %v", n, err)
				}
				_, err := s.Pruner.PruneTable(ctx, "questions", -time.Hour, 10)
				storetest.Must(t, next.Questions.Restore(nil)) // drop the cache, as a restart would
				return err
			},
		} {
			if _, err := storetest.Reserve(ctx, next, storetest.Stores(device), questionSend(fmt.Sprint(i+2))); err != nil {
				t.Fatal(err)
			}
			expectStored("asked again", "1")
			if err := end(); err != nil {
				t.Fatal(err)
			}
			expectStored(fmt.Sprint("end ", i), "0")
		}
	})
}

// TestQuestionsInMemoryAreBounded checks that an account caches the latest questions.
func TestQuestionsInMemoryAreBounded(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	var rows [][3]any
	chats := []string{storetest.Ana}
	for i := range eventlog.MaxQuestions {
		askedAt := time.Now().Add(time.Duration(i-eventlog.MaxQuestions) * time.Second)
		rows, chats = append(rows, [3]any{fmt.Sprint(i), "Q", askedAt.UnixMicro()}), append(chats, fmt.Sprint(i))
	}
	stored, err := json.Marshal(rows)
	if err := errors.Join(err, a.Questions.Restore(stored)); err != nil {
		t.Fatal(err)
	}
	question := questionSend("1")
	if err := a.Questions.RecordSend(ctx, &question); err != nil {
		t.Fatal(err)
	}
	cached := len(slices.DeleteFunc(chats, func(chat string) bool { return a.Questions.Question(chat) == account.Question{} }))
	newest, oldest := a.Questions.Question(storetest.Ana), a.Questions.Question("0")
	if cached != eventlog.MaxQuestions || newest.MessageID != question.MessageID || oldest != (account.Question{}) {
		t.Errorf("%d questions, the new one %+v, the oldest %+v", cached, newest, oldest)
	}
}

// TestAcksCarryCallbackData checks that every ack of a message has its callback data, whichever node stores the ack,
// and that acks of other messages have none.
func TestAcksCarryCallbackData(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, stores, e := storetest.RecordedAccount(t, s, 5, 10)
		question := questionSend("1")
		if _, err := storetest.Reserve(ctx, a, stores, question); err != nil {
			t.Fatal(err)
		}
		a.Log.RecordReceipt(account.Receipt{MessageIDs: []string{question.MessageID}, Ack: account.AckServer, At: time.Now()})
		e.WaitFor(t, "the first ack", func() bool { return len(e.Names()) == 2 })
		b, _, f := storetest.RecordedAccount(t, storetest.Open(t, url, "n2"), 5, 20)
		b.Log.RecordReceipt(account.Receipt{MessageIDs: []string{question.MessageID, "PLAIN"}, Ack: account.AckRead, At: time.Now()})
		f.WaitFor(t, "the other acks", func() bool { return len(f.Names()) == 2 })
		for _, payload := range storetest.Column(t, s, "SELECT payload FROM events WHERE event = 'message.ack'") {
			if has := strings.Contains(payload, `"callback_data":"order-7"`); has == strings.Contains(payload, "PLAIN") {
				t.Error(payload)
			}
		}
	})
}
