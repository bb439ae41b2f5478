package eventlog_test

import (
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// indexable is like incoming, but has a payload from which the index takes the ID.
func indexable(id, sender, alt, event string) account.Incoming {
	in := storetest.Incoming(id, sender, alt, event)
	in.JSON = storetest.MessageIn(sender, id).Payload()
	return in
}

// Sent and received messages are found by their IDs. A reaction is a separate event, and isn't returned as a message.
func TestMessagesByID(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, stores, _ := storetest.RecordedAccount(t, s, 5, 10)
		for _, err := range []error{
			a.Inbox.PutIncoming(ctx, indexable("3EB0IN", storetest.Ana, "", account.EventMessage)),
			a.Inbox.PutIncoming(ctx, indexable("3EB0IN", "5491100000003@s.whatsapp.net", "", account.EventReaction)),
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores,
				account.Send{Key: "k", MessageID: "3EB0OUT", Event: `{"id":"3EB0OUT"}`, EventName: account.EventSent})),
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores,
				account.Send{Key: "r", MessageID: "3EB0R", Event: `{"id":"3EB0R"}`, EventName: account.EventReaction})),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, people := range [][]string{nil, {storetest.Ana}, {"900000000002@lid"}} { // with and without the sender
			for id, want := range map[string]int64{"3EB0IN": 1, "3EB0OUT": 3, "3EB0R": 0, "B0OUT": 0, "3EB0": 0} {
				found, err := a.Messages.Messages(ctx, id, people...)
				if err != nil || len(found) > 1 || len(found) == 1 && found[0].Sequence != want || len(found) == 0 && want != 0 {
					t.Errorf("%s from %v: got %+v, %v; want sequence %d", id, people, found, err, want)
				}
			}
		}
		if m, ok, err := s.Events.Message(ctx, 5, "3EB0IN", storetest.Ana); err != nil || !ok || len(m.Message) == 0 {
			t.Errorf("got %+v, %v, %v", m, ok, err)
		}
		if m, ok, err := s.Events.Message(ctx, 6, "3EB0IN", storetest.Ana); err != nil || ok {
			t.Errorf("another account has %+v, %v", m, err)
		}
		all, err := a.Log.Events(ctx, 0, 10)
		if err != nil || len(all) != 4 || all[3].Name != account.EventReaction {
			t.Errorf("got %+v, %v", all, err)
		}
		if ack, _, ok, err := s.Events.DeliveryState(ctx, 5, "3EB0R"); err != nil || !ok || ack != account.AckPending {
			t.Errorf("the reaction: %v, %v, %v", ack, ok, err)
		}
	})
}
