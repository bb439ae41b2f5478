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

// The pace applies only to new messages. A message that may have been sent gets its answer and no PacedError, or its
// caller might send it as a new one.
func TestThePaceIsForNewMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.pace(account.MostPace)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	own := autokey.NewKey()
	first := account.Message{To: friend, Text: "one", Key: own, BodyHash: [32]byte{1}}
	sent, err := s.Send(ctx, first)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := s.Send(ctx, first); err != nil || again.MessageID != sent.MessageID || !again.Replayed {
		t.Errorf("the node asks again, as an answer was lost: %+v, %v", again, err)
	}
	s.Answered(own)
	second := account.Message{To: friend, Text: "two", Key: "a caller's", BodyHash: [32]byte{2}}
	var paced *account.PacedError
	if _, err := s.Send(ctx, second); !errors.As(err, &paced) || paced.Left < account.MostPace*9/10 {
		t.Errorf("a new message: %v", err)
	}
	m.pace(time.Millisecond) // takes effect at once
	if sent, err = s.Send(ctx, second); err != nil {
		t.Fatal(err)
	}
	m.pace(account.MostPace)
	if again, err := s.Send(ctx, second); err != nil || again.MessageID != sent.MessageID {
		t.Errorf("its caller asks again: %+v, %v", again, err)
	}
}

// No message waits for the pace for longer than its caller allows.
func TestWaitingForThePace(t *testing.T) {
	t.Parallel()
	const pace, maxWait = 200 * time.Millisecond, 700 * time.Millisecond
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.pace(pace)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var sends sync.WaitGroup
	var sent, refused atomic.Int64
	begun := time.Now()
	const messages = 30
	for i := range messages {
		sends.Go(func() {
			_, err := s.Send(ctx, account.Message{
				To: friend, Text: strconv.Itoa(i), Key: strconv.Itoa(i), BodyHash: [32]byte{byte(i)}, Patience: maxWait,
			})
			var paced *account.PacedError
			switch {
			case err == nil:
				sent.Add(1)
			case errors.As(err, &paced) && paced.Left > maxWait:
				refused.Add(1)
			default:
				t.Error(err)
			}
		})
	}
	sends.Wait()
	took := time.Since(begun)
	if n := sent.Load(); n < 2 || n > int64(took/pace)+1 || refused.Load() == 0 || n+refused.Load() != messages {
		t.Errorf("%d messages went, %d were refused, after %v", n, refused.Load(), took)
	}
}

// Messages that wait for the pace go out in the order in which they came, each after its pause, even after a slow one.
func TestMessagesKeepThePace(t *testing.T) {
	t.Parallel()
	const pace, messages = 400 * time.Millisecond, 3
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.pace(pace)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	message := func(i int) account.Message {
		return account.Message{To: friend, Text: strconv.Itoa(i), Key: strconv.Itoa(i), BodyHash: [32]byte{byte(i)}, Patience: time.Minute}
	}
	booked := s.sender.LastBooked
	w.fault(fault.Fault{Kind: fault.Delay, DelayMS: 500}) // delays each acknowledgement
	var sends sync.WaitGroup
	for i := range messages {
		before := booked()
		sends.Go(func() {
			if _, err := s.Send(ctx, message(i)); err != nil {
				t.Error(err)
			}
		})
		w.eventually("its moment is booked", func() bool { return booked() != before })
	}
	sends.Wait()
	w.emu.ClearFaults()
	inbox := w.inbox(friend)
	for i, got := range inbox {
		if got.Text != strconv.Itoa(i) || i > 0 && got.At.Sub(inbox[i-1].At) < pace/2 {
			t.Errorf("number %d is %q, %v after the one before", i, got.Text, got.At.Sub(inbox[max(i-1, 0)].At))
		}
	}
}

// A proxy that doesn't answer leads to a rest of minutes. A new proxy setting ends it, because the user is waiting.
func TestANewProxyEndsARest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	m.set.Proxy = "http://127.0.0.1:1"
	s := w.start(m)
	if now := w.waitFor(s, account.Error); now.LastError.Code != account.CodeProxy {
		t.Errorf("%+v", now.LastError)
	}
	if err := s.ReadSettings(minute(t)); err != nil || s.Snapshot().State != account.Error {
		t.Errorf("the same proxy: %s, %v", s.Snapshot().State, err)
	}
	m.mu.Lock()
	m.set.Proxy = ""
	m.mu.Unlock()
	if err := s.ReadSettings(minute(t)); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.QRRequired)
}
