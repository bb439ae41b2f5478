package chatindex_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestOldestMessagesMergeAddressesOfChat(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		ctx, chat := storetest.Context(t), []string{storetest.Ana, storetest.AnaLID}
		l.receive(storetest.MessageIn(storetest.Ana, "C"), storetest.MessageIn(storetest.AnaLID, "D"), storetest.MessageIn("1@g.us", "OTHER"),
			storetest.MessageIn(storetest.AnaLID, "B").Imported(time.Hour), storetest.MessageIn(storetest.Ana, "A").Imported(2*time.Hour))
		for first, want := range map[string][]string{"": {"A", "B", "C"}, "C": {"C", "D"}, "OTHER": nil} {
			list, err := l.a.Messages.OldestMessages(ctx, chat, first, 3)
			var got []string
			for _, e := range list {
				var m struct{ ID string }
				err = errors.Join(err, json.Unmarshal(e.Payload, &m))
				got = append(got, m.ID)
			}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("from %q: got %v, %v, want %v", first, got, err, want)
			}
		}
		last, err := l.a.Messages.LastMessage(ctx, chat)
		l.must(err)
		if e, ok, err := l.a.Messages.EventAt(ctx, last); !ok ||
			string(e.Payload) != string(storetest.MessageIn(storetest.AnaLID, "D").Payload()) {
			t.Errorf("got the last message %s, %v, want D", e.Payload, err)
		}
		l.deleteMessages("D")
		if _, ok, err := l.a.Messages.EventAt(ctx, last); ok || err != nil {
			t.Errorf("got %v, %v for a deleted event, want none", ok, err)
		}
	})
}

func TestPlaceholderIsFoundUntilItsMessageArrives(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		wantFound := func(sender string, want bool) {
			t.Helper()
			if _, ok, err := l.a.Messages.Placeholder(storetest.Context(t), "A", sender); ok != want || err != nil {
				t.Errorf("from %s: got %v, %v, want %v", sender, ok, err, want)
			}
		}
		unreadable := storetest.MessageIn(storetest.AnaLID, "A")
		unreadable.Name = account.EventUndecryptable
		l.receive(unreadable)
		wantFound(storetest.AnaLID, true)
		wantFound("9@lid", false)
		if last, err := l.a.Messages.LastMessage(storetest.Context(t), []string{storetest.AnaLID}); last != 0 || err != nil {
			t.Errorf("a request for history would refer to the placeholder: got %d, %v", last, err)
		}
		l.receive(storetest.MessageIn(storetest.AnaLID, "A"))
		wantFound(storetest.AnaLID, false)
	})
}
