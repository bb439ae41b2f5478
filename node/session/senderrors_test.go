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
	"session-manager/bench/emulator/referee"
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

// nearDeadline is the context of a request that always has just enough time left to start an attempt. It never expires, so a call that
// returns has derived its own limit from the deadline. Package conn tests the exact times.
type nearDeadline struct{ context.Context }

func (nearDeadline) Deadline() (time.Time, bool) {
	return time.Now().Add(conn.MinAttempt + conn.ResponseTime + shortTimeout), true
}

func TestQueuedSendsRespectRequestDeadline(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.wantSend(s, textTo(friend, "first contact"), nil)

	fx.must(s.sender.Lock(t.Context())) // a send that waits for its acknowledgement
	ctx := nearDeadline{testContext(t)}
	var sends sync.WaitGroup
	for i := range 8 {
		sends.Go(func() {
			if _, err := s.Send(ctx, textTo(friend, fmt.Sprint(i))); !errors.Is(err, account.ErrBusy) || ctx.Err() != nil {
				t.Errorf("got %v with context error %v, want ErrBusy before the deadline", err, ctx.Err())
			}
		})
	}
	sends.Wait()
	s.sender.Unlock()

	fx.waitShown(friend, fx.mustSend(s, "last", account.Message{To: friend, Text: "last"}))
	if n := len(fx.inbox(friend)); n != 2 {
		t.Errorf("the phone shows %d messages, want only the first and the last", n)
	}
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

	fx.engine.node.AckTimeout.Set(time.Hour)
	fx.setFault(fault.Fault{Kind: fault.LoseAck})
	before := fx.countEvents(referee.KindMessage)
	ctx := nearDeadline{testContext(t)}
	var err error
	fx.eventually("an attempt that has time to transmit its message", func() bool {
		_, err = s.Send(ctx, textTo(friend, "not acknowledged"))
		return errors.Is(err, ownership.ErrUnknownOutcome) || fx.countEvents(referee.KindMessage) > before
	})
	if !errors.Is(err, ownership.ErrUnknownOutcome) || ctx.Err() != nil {
		t.Errorf("got %v with context error %v, want ErrUnknownOutcome before the deadline", err, ctx.Err())
	}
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
