package session

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

func to(recipient, text string) account.Message {
	return account.Message{To: recipient, Text: text, Key: recipient + text, BodyHash: sha256.Sum256([]byte(text))}
}

func TestFaultA6GroupOfOneIsNotNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	solo, err := w.emu.AddGroup("solo", []string{mine, mine})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), to(solo, "note to self")); err != nil {
		t.Errorf("send to a group that has nobody else in it: %v", err)
	}
	both, err := w.emu.AddGroup("both", []string{mine, friend})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), to(both, "hello both")); err != nil {
		t.Fatal(err)
	}
	w.eventually("the message", func() bool { return len(w.inbox(friend)) > 0 })
	if inbox := w.inbox(friend); len(inbox) != 1 || inbox[0].Text != "hello both" {
		t.Errorf("the other member sees %+v", inbox)
	}
}

func TestFaultA9SendsEndWithTheirRequests(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if _, err := s.Send(context.Background(), to(friend, "first contact")); err != nil {
		t.Fatal(err)
	}
	// An attempt starts if minAttempt is left, which is far longer than the delay.
	const delay, limit = conn.MinAttempt / 4, 2 * conn.MinAttempt
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Delay, Number: mine, DelayMS: delay.Milliseconds()}); err != nil {
		t.Fatal(err)
	}
	unstalled(t, func(try int) error {
		shown := len(w.inbox(friend))
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		errs := make([]error, 8)
		var sends sync.WaitGroup
		for i := range errs {
			sends.Go(func() { _, errs[i] = s.Send(ctx, to(friend, fmt.Sprint(try, ".", i))) })
		}
		sends.Wait()
		if ctx.Err() != nil {
			return errors.New("the last answer came after the request's time")
		}
		sent := 0
		for _, err := range errs {
			switch {
			case err == nil:
				sent++
			case !errors.Is(err, account.ErrBusy):
				return fmt.Errorf("a send that could not begin in time ended with %w, want that nothing was sent", err)
			}
		}
		if sent == 0 || sent == len(errs) {
			return fmt.Errorf("%d of %d were sent: some fit into the time, and not all", sent, len(errs))
		}
		w.eventually("the messages", func() bool { return len(w.inbox(friend)) >= shown+sent })
		if now := len(w.inbox(friend)); now != shown+sent {
			return fmt.Errorf("the phone shows %d messages, want %d: an attempt was begun that could not end", now, shown+sent)
		}
		return nil
	})
}

// unstalled runs a test of the product's time limits up to five times, until it passes: the machine may stall for longer than they are.
func unstalled(t *testing.T, test func(try int) error) {
	t.Helper()
	var errs []error
	for try := range 5 {
		err := test(try)
		if err == nil {
			return
		}
		errs = append(errs, err)
	}
	t.Error(errors.Join(errs...))
}

// An attempt ends with its request's deadline, however long WhatsApp may take. None starts if too little time is left.
func TestFaultA9AttemptsEndWithTheirRequests(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	short, cancel := context.WithTimeout(context.Background(), conn.MinAttempt)
	defer cancel()
	if _, err := s.Send(short, to(friend, "too late to begin")); !errors.Is(err, account.ErrBusy) {
		t.Errorf("too little time: %v", err)
	}
	unstalled(t, func(try int) error {
		w.fault(fault.Fault{Kind: fault.LoseAck, Count: 1})
		ctx, cancel := context.WithTimeout(context.Background(), 2*conn.MinAttempt)
		defer cancel()
		_, err := s.Send(ctx, to(friend, fmt.Sprint("not acknowledged ", try)))
		if !errors.Is(err, ownership.ErrUnknownOutcome) || ctx.Err() != nil {
			return fmt.Errorf("%w; the request's time: %w", err, ctx.Err())
		}
		return nil
	})
}

func TestFaultA10UnknownNumbers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for _, number := range []string{"5491199999999", "541155550001", "551187654321"} {
		if _, err := s.Send(context.Background(), to(number, "hola")); !errors.Is(err, account.ErrNotOnWhatsApp) {
			t.Errorf("%s: %v, want %v", number, err, account.ErrNotOnWhatsApp)
		}
	}
	if _, err := s.Send(context.Background(), to("05491100000001", "hola")); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("a leading 0: %v", err)
	}
	if _, err := s.Send(context.Background(), to("120363000000099999@g.us", "hola")); !errors.Is(err, account.ErrGroupUnknown) {
		t.Errorf("a group that is not there: %v", err)
	}
	others, err := w.emu.AddGroup("others", []string{friend, addPhone(t, w, "5491100000003")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), to(others, "hola")); !errors.Is(err, account.ErrNotInGroup) {
		t.Errorf("a group of others: %v", err)
	}
	if _, err := s.Send(context.Background(), to(mine, "to myself")); err != nil {
		t.Errorf("a message to oneself: %v", err)
	}
}

func addPhone(t *testing.T, w *world, number string) string {
	t.Helper()
	if _, err := w.emu.AddPhone(number, "phone"); err != nil {
		t.Fatal(err)
	}
	return number
}

func TestFaultA11CodesOfErrorAcks(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if _, err := s.Send(context.Background(), to(friend, "first contact")); err != nil {
		t.Fatal(err)
	}
	for _, code := range []int{463, 429, 420, 479, 400, 500} {
		if err := w.emu.SetFault(fault.Fault{Kind: fault.Nack, Number: mine, Code: fault.Code(code), Count: 1}); err != nil {
			t.Fatal(err)
		}
		var refusal *account.Refusal
		_, err := s.Send(context.Background(), to(friend, fmt.Sprint("refused by ", code)))
		if !errors.As(err, &refusal) || refusal.Code != code || !refusal.Until.IsZero() {
			t.Errorf("code %d: %v", code, err)
		}
	}
	counts := prometheus.NewRegistry()
	counts.MustRegister(w.engine.metrics.Refusals)
	families, err := counts.Gather()
	if err != nil || len(families) != 1 || len(families[0].GetMetric()) != 6 {
		t.Errorf("each of six codes is counted: %v, %v", families, err)
	}
	// A lock of the account gives its 463s an end, until it expires.
	until := time.Now().Add(time.Hour).Truncate(time.Second)
	for _, active := range []bool{true, false} {
		w.announceLock(active, until)
		w.eventually("the lock is known", func() bool {
			limits, _ := s.stores.ChatLimits.ChatLimits(t.Context())
			return limits[account.ChatLock].IsZero() != active
		})
		if err := w.emu.SetFault(fault.Fault{Kind: fault.Nack, Number: mine, Code: 463, Count: 1}); err != nil {
			t.Fatal(err)
		}
		var refusal *account.Refusal
		_, err := s.Send(context.Background(), to(friend, fmt.Sprint("lock ", active)))
		if !errors.As(err, &refusal) || refusal.Until.IsZero() == active || active && !refusal.Until.Equal(until) {
			t.Errorf("lock %v until %v: %v", active, until, err)
		}
	}
	if inbox := w.inbox(friend); len(inbox) != 1 {
		t.Errorf("the phone shows %d messages, want the first alone", len(inbox))
	}
}

// announceLock makes WhatsApp's server announce a lock on new chats, or its end.
func (w *world) announceLock(active bool, until time.Time) {
	w.t.Helper()
	text := fmt.Sprintf(`{"data":{"xwa2_notify_account_reachout_timelock":`+
		`{"enforcement_type":"RESTRICT_ALL_COMPANIONS","is_active":%v,"time_enforcement_ends":"%d"}}}`,
		active, until.Unix())
	data, err := json.Marshal(map[string]string{"base64": base64.StdEncoding.EncodeToString([]byte(text))})
	if err != nil {
		w.t.Fatal(err)
	}
	operation := map[string]any{"op_name": "NotificationUserReachoutTimelockUpdate"}
	update, err := json.Marshal([]stanza.Raw{{Tag: "update", Attrs: operation, Content: data}})
	if err != nil {
		w.t.Fatal(err)
	}
	notice := stanza.Raw{Tag: "notification", Content: update,
		Attrs: map[string]any{"from": "jid:s.whatsapp.net", "type": "mex", "id": fmt.Sprint("lock-", active), "t": fmt.Sprint(time.Now().Unix())}}
	if _, err := w.emu.SendStanza(server.RawStanza{Number: mine, Node: notice}); err != nil {
		w.t.Fatal(err)
	}
}
