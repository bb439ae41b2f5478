package session

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

// Pacing applies only to new messages. A retry of a message that may have been sent must get its result instead of a
// PacedError, or its caller might send it as a new message.
func TestPacingDoesNotApplyToRetries(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(account.MaxSendPace)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	own := autokey.NewKey()
	first := account.Message{To: friend, Text: "one", Key: own, BodyHash: [32]byte{1}}
	sent, err := s.Send(ctx, first)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := s.Send(ctx, first); err != nil || again.MessageID != sent.MessageID || !again.Replayed {
		t.Errorf("keyless retry: got %+v, %v; want a replay", again, err)
	}
	s.ResponseDelivered(own)
	second := account.Message{To: friend, Text: "two", Key: "a caller's", BodyHash: [32]byte{2}}
	var paced *account.PacedError
	if _, err := s.Send(ctx, second); !errors.As(err, &paced) || paced.Remaining < account.MaxSendPace*9/10 {
		t.Errorf("a new message: %v", err)
	}
	acct.setPace(time.Millisecond) // takes effect immediately
	if sent, err = s.Send(ctx, second); err != nil {
		t.Fatal(err)
	}
	acct.setPace(account.MaxSendPace)
	if again, err := s.Send(ctx, second); err != nil || again.MessageID != sent.MessageID {
		t.Errorf("retry with a key: got %+v, %v; want the same ID", again, err)
	}
}

func TestPacingRespectsCallersMaxWait(t *testing.T) {
	t.Parallel()
	// With jitter, the second turn is at most 1.5 paces away. The third is at least 2 paces away.
	const maxWait = account.MaxSendPace * 8 / 5
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(account.MaxSendPace)
	fx.wantSend(s, textTo(friend, "first"), nil)

	const messages = 30
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var sends sync.WaitGroup
	var rejected atomic.Int64
	for i := range messages {
		m := textTo(friend, strconv.Itoa(i))
		m.MaxPaceWait = maxWait
		sends.Go(func() {
			_, err := s.Send(ctx, m)
			if paced, ok := errors.AsType[*account.PacedError](err); ok && paced.Remaining > maxWait {
				rejected.Add(1)
			} else if err == nil || ctx.Err() == nil {
				t.Errorf("got %v, want a rejection or a wait for the second turn", err)
			}
		})
	}

	fx.eventually("the rejections", func() bool { return rejected.Load() >= messages-1 })
	cancel()
	sends.Wait()
	if n := rejected.Load(); n != messages-1 {
		t.Errorf("%d of %d messages were rejected, want all but the one with the second turn", n, messages)
	}
}

// Paced messages are sent in arrival order, each after the full interval, even after a slow send.
func TestPacedMessagesKeepOrderAndInterval(t *testing.T) {
	t.Parallel()
	const pace, messages = 400 * time.Millisecond, 3
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(pace)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	message := func(i int) account.Message {
		return account.Message{To: friend, Text: strconv.Itoa(i), Key: strconv.Itoa(i), BodyHash: [32]byte{byte(i)}, MaxPaceWait: time.Minute}
	}
	lastSlot := s.sender.LastSlot
	fx.setFault(fault.Fault{Kind: fault.Delay, DelayMS: 500}) // delays each acknowledgement
	var sends sync.WaitGroup
	for i := range messages {
		before := lastSlot()
		sends.Go(func() {
			if _, err := s.Send(ctx, message(i)); err != nil {
				t.Error(err)
			}
		})
		fx.eventually("the message to reserve a slot", func() bool { return lastSlot() != before })
	}
	sends.Wait()
	fx.emu.ClearFaults()
	inbox := fx.inbox(friend)
	if len(inbox) != messages {
		t.Fatalf("the phone shows %d messages, want %d", len(inbox), messages)
	}
	var previous time.Time
	for i, got := range inbox {
		// The phone reads each message after a varying delay, so compare the times at which the sends were stored.
		events, _ := acct.Messages(ctx, got.ID)
		if len(events) != 1 {
			t.Fatalf("message %d has %d events, want 1", i, len(events))
		}
		if gap := events[0].At.Sub(previous); got.Text != strconv.Itoa(i) || gap < pace {
			t.Errorf("message %d is %q, %v after the previous one", i, got.Text, gap)
		}
		previous = events[0].At
	}
}
