package session

import (
	"context"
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

func TestSendToGroupWithoutOtherMembers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	solo, err := fx.emu.AddGroup("solo", []string{mine, mine})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), textTo(solo, "note to self")); err != nil {
		t.Errorf("send to a group without other members: %v", err)
	}
	both, err := fx.emu.AddGroup("both", []string{mine, friend})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), textTo(both, "hello both")); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the message", func() bool { return len(fx.inbox(friend)) > 0 })
	if inbox := fx.inbox(friend); len(inbox) != 1 || inbox[0].Text != "hello both" {
		t.Errorf("the other member sees %+v", inbox)
	}
}

func TestQueuedSendsRespectRequestDeadline(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if _, err := s.Send(context.Background(), textTo(friend, "first contact")); err != nil {
		t.Fatal(err)
	}
	// An attempt starts if MinAttempt is left, which is far longer than the delay.
	const delay, limit = conn.MinAttempt / 4, 2 * conn.MinAttempt
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Delay, Number: mine, DelayMS: delay.Milliseconds()}); err != nil {
		t.Fatal(err)
	}
	retryIfStalled(t, func(try int) error {
		fx.waitState(s, account.Ready) // an acknowledgement that timed out in the previous try ends the connection
		shown := len(fx.inbox(friend))
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		errs := make([]error, 8)
		var sends sync.WaitGroup
		for i := range errs {
			sends.Go(func() { _, errs[i] = s.Send(ctx, textTo(friend, fmt.Sprint(try, ".", i))) })
		}
		sends.Wait()
		if ctx.Err() != nil {
			return errors.New("the last send returned after the request's deadline")
		}
		sent := 0
		for _, err := range errs {
			switch {
			case err == nil:
				sent++
			case !errors.Is(err, account.ErrBusy):
				return fmt.Errorf("a send that could not start in time: got %w, want ErrBusy", err)
			}
		}
		if sent == 0 || sent == len(errs) {
			return fmt.Errorf("%d of %d were sent, want some but not all", sent, len(errs))
		}
		fx.eventually("the messages", func() bool { return len(fx.inbox(friend)) >= shown+sent })
		if now := len(fx.inbox(friend)); now != shown+sent {
			return fmt.Errorf("the phone shows %d messages, want %d: an attempt started without time to finish", now, shown+sent)
		}
		return nil
	})
}

// retryIfStalled runs a test of the product's deadlines up to five times until it passes, because the machine may stall
// for longer than those deadlines.
func retryIfStalled(t *testing.T, test func(try int) error) {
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

// An attempt ends by its request's deadline, however long WhatsApp takes. None starts if too little time is left.
func TestSendAttemptRespectsRequestDeadline(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	short, cancel := context.WithTimeout(context.Background(), conn.MinAttempt)
	defer cancel()
	if _, err := s.Send(short, textTo(friend, "too late to begin")); !errors.Is(err, account.ErrBusy) {
		t.Errorf("too little time: %v", err)
	}
	retryIfStalled(t, func(try int) error {
		fx.waitState(s, account.Ready) // an acknowledgement that timed out in the previous try ends the connection
		fx.setFault(fault.Fault{Kind: fault.LoseAck, Count: 1})
		ctx, cancel := context.WithTimeout(context.Background(), 2*conn.MinAttempt)
		defer cancel()
		_, err := s.Send(ctx, textTo(friend, fmt.Sprint("not acknowledged ", try)))
		if !errors.Is(err, ownership.ErrUnknownOutcome) || ctx.Err() != nil {
			return fmt.Errorf("got %w with context error %w, want ErrUnknownOutcome before the deadline", err, ctx.Err())
		}
		return nil
	})
}

func TestSendToUnknownRecipientsFails(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for _, number := range []string{"5491199999999", "541155550001", "551187654321"} {
		if _, err := s.Send(context.Background(), textTo(number, "hola")); !errors.Is(err, account.ErrNotOnWhatsApp) {
			t.Errorf("%s: %v, want %v", number, err, account.ErrNotOnWhatsApp)
		}
	}
	if _, err := s.Send(context.Background(), textTo("05491100000001", "hola")); !errors.Is(err, account.ErrInvalidRecipient) {
		t.Errorf("a leading 0: %v", err)
	}
	if _, err := s.Send(context.Background(), textTo("120363000000099999@g.us", "hola")); !errors.Is(err, account.ErrGroupUnknown) {
		t.Errorf("unknown group: %v", err)
	}
	others, err := fx.emu.AddGroup("others", []string{friend, addPhone(t, fx, "5491100000003")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Send(context.Background(), textTo(others, "hola")); !errors.Is(err, account.ErrNotInGroup) {
		t.Errorf("group without the account: %v", err)
	}
	if _, err := s.Send(context.Background(), textTo(mine, "to myself")); err != nil {
		t.Errorf("a message to oneself: %v", err)
	}
}

func TestErrorAckCodesAreReturnedAndCounted(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if _, err := s.Send(context.Background(), textTo(friend, "first contact")); err != nil {
		t.Fatal(err)
	}
	for _, code := range []int{463, 429, 420, 479, 400, 500} {
		if err := fx.emu.SetFault(fault.Fault{Kind: fault.Nack, Number: mine, Code: fault.Code(code), Count: 1}); err != nil {
			t.Fatal(err)
		}
		var refusal *account.RejectedError
		_, err := s.Send(context.Background(), textTo(friend, fmt.Sprint("refused by ", code)))
		if !errors.As(err, &refusal) || refusal.Code != code || !refusal.Until.IsZero() {
			t.Errorf("code %d: %v", code, err)
		}
	}
	counts := prometheus.NewRegistry()
	counts.MustRegister(fx.engine.metrics.Rejections)
	families, err := counts.Gather()
	if err != nil || len(families) != 1 || len(families[0].GetMetric()) != 6 {
		t.Errorf("got metrics %v, %v; want one series for each of six codes", families, err)
	}
	// While the account is locked, a 463 includes the end of the lock.
	until := time.Now().Add(time.Hour).Truncate(time.Second)
	for _, active := range []bool{true, false} {
		fx.announceLock(active, until)
		fx.eventually("the lock to be stored", func() bool {
			limits, _ := s.stores.ChatLimits.ChatLimits(t.Context())
			return limits[account.ChatLock].IsZero() != active
		})
		if err := fx.emu.SetFault(fault.Fault{Kind: fault.Nack, Number: mine, Code: 463, Count: 1}); err != nil {
			t.Fatal(err)
		}
		var refusal *account.RejectedError
		_, err := s.Send(context.Background(), textTo(friend, fmt.Sprint("lock ", active)))
		if !errors.As(err, &refusal) || refusal.Until.IsZero() == active || active && !refusal.Until.Equal(until) {
			t.Errorf("lock %v until %v: %v", active, until, err)
		}
	}
	if inbox := fx.inbox(friend); len(inbox) != 1 {
		t.Errorf("the phone shows %d messages, want 1", len(inbox))
	}
}

// announceLock makes WhatsApp announce the start or end of a lock on new chats.
func (fx *fixture) announceLock(active bool, until time.Time) {
	fx.t.Helper()
	text := fmt.Sprintf(`{"data":{"xwa2_notify_account_reachout_timelock":`+
		`{"enforcement_type":"RESTRICT_ALL_COMPANIONS","is_active":%v,"time_enforcement_ends":"%d"}}}`,
		active, until.Unix())
	data, err := json.Marshal(map[string]string{"base64": base64.StdEncoding.EncodeToString([]byte(text))})
	if err != nil {
		fx.t.Fatal(err)
	}
	operation := map[string]any{"op_name": "NotificationUserReachoutTimelockUpdate"}
	update, err := json.Marshal([]stanza.Raw{{Tag: "update", Attrs: operation, Content: data}})
	if err != nil {
		fx.t.Fatal(err)
	}
	notice := stanza.Raw{Tag: "notification", Content: update,
		Attrs: map[string]any{"from": "jid:s.whatsapp.net", "type": "mex", "id": fmt.Sprint("lock-", active), "t": fmt.Sprint(time.Now().Unix())}}
	if _, err := fx.emu.SendStanza(server.RawStanza{Number: mine, Node: notice}); err != nil {
		fx.t.Fatal(err)
	}
}
