package chatindex_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/store/storetest"
)

func TestPersonWithTwoAddressesHasOneChat(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.wantList(chats.Filter{})
		l.fill(
			byPhone(1, "A1"), byLID(1, "A2"), byPhone(1, "A3"),
			byPhone(2, "B1"), byBoth(2, "B2").Own(), byPhone(2, "B3"), // the answer under one address has read the other
			byLID(3, "C1"), byBoth(1, "G1").In(family), byPhone(3, "C2").Own(), byBoth(1, "A4"), byBoth(1, "A0").Imported(time.Hour),
			byLID(4, "D1").With("name", "Dora"), byBoth(1, "S1").In("status@broadcast"),
		)
		l.meet(1, "Ana")
		l.meet(2, "")
		l.meet(3, "")
		dora, group := storetest.LID(4).String()+" Dora D1 1", family+" - G1 1"
		l.wantList(chats.Filter{}, dora, listed(1, "Ana A4 4"), listed(3, "- C2 0"), group, listed(2, "- B3 1"))
		l.wantList(chats.Filter{Unread: true}, dora, listed(1, "Ana A4 4"), group, listed(2, "- B3 1"))
		for _, address := range []types.JID{storetest.Phone(1), storetest.LID(1)} {
			l.wantMessages(address, "A4", "A3", "A2", "A1", "A0")
			l.wantList(chats.Filter{Names: []string{address.String()}}, listed(1, "Ana A4 4"))
		}
		l.wantMessages(storetest.Phone(9))
	})
}

func TestNewMessageBetweenPagesRepeatsNoChat(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.fill(byPhone(1, "A1"), byPhone(2, "B1"), byLID(1, "A2"))
		l.meet(1, "")
		_, next, err := storetest.ChatReader(l.s).Chats(storetest.Context(t), 5, chats.Filter{}, "", 1)
		l.must(err)
		l.storeAsOldNode(4, byLID(1, "A3"))
		storetest.CompleteIndex(t, l.s)
		list, next, err := storetest.ChatReader(l.s).Chats(storetest.Context(t), 5, chats.Filter{}, next, 5)
		if err != nil || len(list) != 1 || idOfMessage(list[0].Last) != "B1" || next != "" {
			t.Errorf("got %+v, %q, %v", list, next, err)
		}
	})
}

func TestQueryFindsChatsBehindManyOthers(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.storeAsOldNode(1, byPhone(1, "A1"), byLID(1, "A2"), byLID(2, "B1").Own(), byBoth(1, "G1").In(family))
		l.storeMany(4, 100, account.EventMessage, `'{"id":"M","chat":"' || n || '@g.us"}'`)
		storetest.CompleteIndex(t, l.s)
		l.meet(1, "José Núñez")
		l.meet(2, "Josefa")
		storetest.Exec(t, l.s, "UPDATE chats SET name = 'Los NÚÑEZ' WHERE chat = $1", family)
		jose, josefa, group := listed(1, "José Núñez A2 2"), listed(2, "Josefa B1 0"), family+" Los NÚÑEZ G1 1"
		l.wantList(chats.Filter{Query: "nunez"}, group, jose)
		l.wantList(chats.Filter{Query: "JOSE"}, josefa, jose)
		l.wantList(chats.Filter{Query: "jose", Unread: true}, jose)
		l.wantList(chats.Filter{Query: "+" + storetest.Phone(2).User}, josefa)
		l.wantList(chats.Filter{Query: "nobody"})
		l.wantList(chats.Filter{Names: []string{family}}, group)
		l.wantList(chats.Filter{Names: []string{storetest.LID(2).String()}, Unread: true})
	})
}

func TestMessageByIDPrefersTheOwnAndThenTheOldest(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		text := func(e storetest.ChatEvent, text string) storetest.ChatEvent { return e.With("text", text) }
		l.fill(
			text(byLID(1, "X"), "first"), text(byBoth(2, "X").In(family), "second"), text(byBoth(3, "X").In(family), "third"),
			text(byLID(1, "Y"), "theirs"), text(byLID(2, "Y").Own(), "ours"), byLID(1, "R").Changing(account.EventReaction, "Z"),
			text(byLID(1, "S").In("status@broadcast"), "status"),
		)
		l.meet(1, "")
		for _, c := range []struct{ id, chat, want string }{
			{"X", "", "first"}, {"X", family, "second"}, {"X", storetest.LID(2).String(), ""}, {"Y", "", "ours"},
			{"Y", storetest.Phone(1).String(), "theirs"}, {"S", "", "status"}, {"R", "", ""}, {"Z", "", ""}, {"x", "", ""}, {"\x00\xff", "", ""},
		} {
			got, err := storetest.ChatReader(l.s).Message(storetest.Context(t), 5, c.id, strings.Fields(c.chat))
			if err != nil || (got == nil) != (c.want == "") || got != nil && !strings.Contains(string(got), `"text":"`+c.want+`"`) {
				t.Errorf("%+v: got %s, %v", c, got, err)
			}
		}
		if got, err := storetest.ChatReader(l.s).Message(storetest.Context(t), 6, "X", nil); got != nil || err != nil {
			t.Errorf("another account has %s, %v", got, err)
		}
	})
}

func TestPagesOfLongTextsAreCutWithoutLosingAny(t *testing.T) {
	testbin.Full(t)
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		// The texts grow after they are indexed, because the race detector makes parsing them slower than a batch's time limit allows.
		const long = "LONG"
		l.fill(byLID(1, "A").With("text", long), byLID(2, "B").With("text", long), byLID(3, "C").With("text", long),
			byLID(4, "D").With("text", long))
		storetest.Exec(t, l.s, "UPDATE events SET payload = replace(payload, $1, $2)", long, strings.Repeat("x", 3<<20))
		list, next, err := storetest.ChatReader(l.s).Chats(storetest.Context(t), 5, chats.Filter{}, "", 500)
		if err != nil || len(list) != 3 || next == "" {
			t.Fatalf("got %d chats, %q, %v", len(list), next, err)
		}
		if list, next, err = storetest.ChatReader(l.s).Chats(storetest.Context(t), 5, chats.Filter{}, next, 500); len(list) != 1 || next != "" {
			t.Errorf("got %d chats, %q, %v", len(list), next, err)
		}
		storetest.Exec(t, l.s, "UPDATE messages SET chat = $1", family)
		messages, next, err := storetest.ChatReader(l.s).Messages(storetest.Context(t), 5, []string{family}, "", 500)
		if err != nil || len(messages) != 3 || next == "" {
			t.Fatalf("got %d messages, %q, %v", len(messages), next, err)
		}
		if messages, next, err = storetest.ChatReader(l.s).Messages(storetest.Context(t), 5, []string{family}, next, 500); len(messages) != 1 ||
			next != "" {
			t.Errorf("got %d messages, %q, %v", len(messages), next, err)
		}
		if earlier, err := l.s.Events.EarlierMessages(storetest.Context(t), 5, 4, 100); len(earlier) != 1 || earlier[0].Sequence != 3 {
			t.Errorf("got %d earlier messages, %v", len(earlier), err)
		}
	})
}

func TestThousandsOfReactionsHideNoEditOrDeletion(t *testing.T) {
	testbin.Full(t)
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.storeAsOldNode(1, byLID(1, "M").In(family), byLID(1, "E").In(family).Changing(account.EventEdited, "M").With("text", "new"),
			byLID(1, "D").In(family).Changing(account.EventRevoked, "M"))
		l.storeMany(3, 2100, account.EventReaction,
			`'{"id":"R","chat":"`+family+`","from":"' || n || '@lid","emoji":"+","refers_to":{"id":"M"}}'`)
		storetest.CompleteIndex(t, l.s)
		m, err := storetest.ChatReader(l.s).Message(storetest.Context(t), 5, "M", nil)
		l.must(err)
		for _, want := range []string{`"edited":{"text":"new"`, `"revoked":{"from"`, `"reactions":[{"from":"2100@lid"`} {
			if !strings.Contains(string(m), want) {
				t.Errorf("%.300s lacks %s", m, want)
			}
		}
		if n := strings.Count(string(m), `"emoji"`); n != 1998 {
			t.Errorf("got %d reactions, want the latest 2,000 changes", n)
		}
		storetest.ExpectSequences(t, 3, 2)(l.a.Messages.Changes(storetest.Context(t), "M", 1))
	})
}

func TestUnreadStopsAtItsLimit(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.storeMany(0, 5, account.EventMessage, `'{"id":"M' || n || '","chat":"`+family+`"}'`)
		storetest.CompleteIndex(t, l.s)
		for most, want := range map[int]int{3: 3, 10: 5} {
			if got, err := l.s.Index.CountUnread(storetest.Context(t), 5, []string{family}, 0, most); err != nil || got[family] != want {
				t.Errorf("up to %d: got %v, %v", most, got, err)
			}
		}
	})
}

// A lookup must not report that a message doesn't exist, or wasn't deleted, if it only hasn't been indexed yet.
func TestLookupsFailWhileTheirEventsAreUnindexed(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		ctx := storetest.Context(t)
		l.storeAsOldNode(1, byLID(1, "OLD").In(family))
		l.storeAsOldNode(9000, byLID(1, "NEW").In(family))
		storetest.CompleteIndex(t, l.s)
		stallBackfill(l)
		for name, err := range map[string]error{
			"the owner's lookup": storetest.ErrorOf(l.a.Messages.Messages(ctx, "UNKNOWN")),
			"changes":            storetest.ErrorOf(l.a.Messages.Changes(ctx, "OLD", 1)),
		} {
			if !errors.Is(err, account.ErrIndexing) || errors.Is(err, account.ErrStoreUnavailable) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if _, _, err := l.s.Events.Message(ctx, 5, "UNKNOWN", ""); !errors.Is(err, account.ErrIndexing) {
			t.Errorf("any node's lookup: %v", err)
		}
		storetest.ExpectSequences(t, 9000)(l.a.Messages.Messages(ctx, "NEW"))
		storetest.ExpectSequences(t)(l.a.Messages.Changes(ctx, "NEW", 9000))
	})
}

// stallBackfill queues a range that no batch can shrink, so that the index stays incomplete.
func stallBackfill(l *indexedLog) {
	l.storeAsOldNode(5000, byLID(1, "QUEUED"))
	storetest.Exec(l.t, l.s, "UPDATE unindexed_events SET first_sequence = 1")
	stall := "CREATE RULE stall AS ON UPDATE TO unindexed_events DO INSTEAD NOTHING"
	if l.s.DB.Kind() == "sqlite" {
		stall = "CREATE TRIGGER stall BEFORE UPDATE ON unindexed_events BEGIN SELECT RAISE(IGNORE); END"
	}
	storetest.Exec(l.t, l.s, stall)
}
