package store

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestOldestMessagesMergeAddressesOfChat(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		ctx, chat := testContext(t), []string{ana, anaLID}
		l.receive(messageIn(ana, "C"), messageIn(anaLID, "D"), messageIn("1@g.us", "OTHER"),
			messageIn(anaLID, "B").imported(time.Hour), messageIn(ana, "A").imported(2*time.Hour))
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
		if e, ok, err := l.a.Messages.EventAt(ctx, last); !ok || string(e.Payload) != string(messageIn(anaLID, "D").payload()) {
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
			if _, ok, err := l.a.Messages.Placeholder(testContext(t), "A", sender); ok != want || err != nil {
				t.Errorf("from %s: got %v, %v, want %v", sender, ok, err, want)
			}
		}
		unreadable := messageIn(anaLID, "A")
		unreadable.name = account.EventUndecryptable
		l.receive(unreadable)
		wantFound(anaLID, true)
		wantFound("9@lid", false)
		l.receive(messageIn(anaLID, "A"))
		wantFound(anaLID, false)
	})
}
