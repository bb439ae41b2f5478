package session

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

// pacedFor sends a message that the pace must reject, and returns when its sender should come back.
func (fx *fixture) pacedFor(s *Session, m account.Message) time.Time {
	fx.t.Helper()
	err := fx.sendErr(s, m)
	paced, ok := errors.AsType[*account.PacedError](err)
	if !ok {
		fx.t.Fatalf("send %q: got %v, want a PacedError", m.Text, err)
	}
	return time.Now().Add(paced.Remaining)
}

func TestOutboxLeavesTheNextTurnToARejectedDirectSend(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(account.MaxSendPace)
	fx.wantSend(s, queuedTo(friend, "first"), nil)

	start := time.Now()
	direct := fx.pacedFor(s, textTo(friend, "reply"))
	direct = direct.Add(-time.Since(start)) // pacedFor may be late by the duration of the call
	queued := fx.pacedFor(s, queuedTo(friend, "second"))
	if lead := queued.Sub(direct); lead < time.Second { // Retry-After is rounded up to seconds
		t.Errorf("the outbox comes back %v after the direct send", lead)
	}
}

func TestPacedMessagesStayInOrderBehindASlowSend(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(50 * time.Millisecond)

	fx.must(s.sender.Lock(t.Context())) // a send that waits for its acknowledgement
	var sends sync.WaitGroup
	want := strings.Fields("1 2 3 4 5 6 7 8")
	for _, text := range want {
		m := textTo(friend, text)
		m.MaxPaceWait = time.Minute
		before := s.sender.LastSlot()
		sends.Go(func() {
			if err := fx.sendErr(s, m); err != nil {
				t.Error(err)
			}
		})
		fx.eventually("the message to take a turn", func() bool { return s.sender.LastSlot().After(before) })
	}
	fx.eventually("all turns to be overdue", func() bool { return time.Now().After(s.sender.LastSlot()) })
	s.sender.Unlock()
	sends.Wait()

	var got []string
	for _, m := range fx.inbox(friend) {
		got = append(got, m.Text)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the phone shows %q, want %q", got, want)
	}
}

func TestKeylessPostWaitsForItsTurn(t *testing.T) {
	t.Parallel()
	const pace = time.Second
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	channel := fx.addChannel(server.NewChannel{Owner: mine})
	acct.setPace(pace)

	start := time.Now()
	for _, text := range []string{"one", "two"} {
		m := textTo(channel.ID, text)
		m.Key = autokey.NewKey()
		m.MaxPaceWait = time.Minute
		fx.wantSend(s, m, nil)
	}
	if elapsed := time.Since(start); elapsed < pace {
		t.Errorf("two posts took %v, which is less than the pace", elapsed)
	}
}

func TestWaitingStatusDelaysNoOtherRequest(t *testing.T) {
	t.Parallel()
	fx := newStoryFixture(t)
	fx.acct.setPace(account.MaxSendPace)
	fx.post("first", friend)

	ctx, giveUp := context.WithCancel(t.Context())
	var posting sync.WaitGroup
	defer posting.Wait()
	defer giveUp()
	before := fx.s.sender.LastSlot()
	posting.Go(func() {
		status := account.PostStory{Story: account.Story{To: []string{friend}, Text: "second"}, Key: "second", MaxPaceWait: 2 * time.Hour}
		if err := fx.s.Do(ctx, &status); !errors.Is(err, account.ErrBusy) {
			t.Errorf("the status got %v, want ErrBusy", err)
		}
	})
	fx.eventually("the status to take a turn", func() bool { return fx.s.sender.LastSlot().After(before) })

	group := account.CreateGroup{Key: "group", GroupSettings: account.GroupSettings{Subject: new("Club")}, People: []string{friend}}
	fx.must(fx.s.Do(testContext(t), &group))
}

func TestAddingPeopleObeysOptOutsAndTheLimitOnNewChats(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(account.SendingRules{NewChatsPerDay: 2})
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: friend}))
	private := fx.stranger(0)
	fx.must(fx.emu.SetGroupAddPolicy(private, server.GroupAddPolicy{Code: 403}))
	wantReasons := func(results []account.MemberResult, want ...string) {
		t.Helper()
		if !slices.EqualFunc(results, want, func(r account.MemberResult, reason string) bool { return r.Reason == reason }) {
			t.Errorf("got %+v, want the reasons %q", results, want)
		}
	}

	created := fx.createGroup(s, "create", "Club", friend, private, fx.stranger(1))
	wantReasons(created.Results, "RECIPIENT_OPTED_OUT", "PRIVACY", "")

	// The person who couldn't be added has left a place.
	people := []string{friend, fx.stranger(2), fx.stranger(3)}
	for range 2 { // the second request is a replay
		add := account.ChangeMembers{Key: "add", ID: created.Group.ID, Action: "add", People: people}
		fx.must(s.Do(t.Context(), &add))
		wantReasons(add.Results, "RECIPIENT_OPTED_OUT", "", "NEW_CHAT_LIMIT")
	}
	if members := fx.group(created.Group.ID).Participants; len(members) != 3 {
		t.Errorf("got the members %+v, want the account and two strangers", members)
	}
}
