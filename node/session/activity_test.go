package session

import (
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

func (fx *fixture) waitOnline(want bool) {
	fx.t.Helper()
	fx.eventually("the device's presence", func() bool { return fx.emu.Devices()[0].Online == want })
}

func activeConnectionOf(s *Session) activeConnection {
	current := s.conn.Current()
	return activeConnection{s, current.ConnCtx, current.Client}
}

func TestNewAccountGoesOnlineBriefly(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*fixture, *Session){
		"the time is over":    func(_ *fixture, s *Session) { activeConnectionOf(s).RestorePresence() },
		"the presence is set": func(fx *fixture, s *Session) { fx.must(s.ReadSettings(fx.t.Context())) },
		"the connection breaks": func(fx *fixture, s *Session) {
			fx.setFault(fault.Fault{Kind: fault.Drop})
			before := fx.emu.Devices()[0].LastActiveAt
			fx.eventually("the next login", func() bool { return s.state.peek().ConnectedAt.After(before) })
			fx.mustSend(s, "first", textTo(friend, "hola")) // it follows the login's presence
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			s := fx.pair(newFakeAccount(t))
			fx.rename(s, "phone")
			fx.waitOnline(true)
			fx.eventually("the record", func() bool { return !s.state.peek().Activity.AnnouncedAt.IsZero() })

			end(fx, s)
			fx.waitOnline(false)
		})
	}
}

func TestPhoneThatAnswersAPingEndsTheWarning(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	_, err := fx.emu.Write(mine, phone.SendRequest{To: friend, Text: "hola"}) // starts a Signal session, as an initial sync would
	fx.must(err)
	fx.waitDrained()
	stopNow(t, s)

	longAgo := time.Now().Add(-11 * 24 * time.Hour)
	acct.last.Activity = account.Activity{Since: longAgo, PhoneSeenAt: longAgo, PhoneOffline: true}
	fx.setFault(fault.Fault{Kind: fault.Away})
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	if !activeConnectionOf(s).PingPhone() {
		t.Fatal("the ping wasn't sent")
	}
	fx.waitDrained()
	if got := s.state.peek().Activity; !got.PhoneOffline || !got.PhoneSeenAt.Equal(longAgo) {
		t.Fatalf("got %+v while the phone is away", got)
	}

	fx.emu.ClearFaults()
	fx.waitPayload(acct, account.EventPhone, map[string]string{"offline": "false"})
}
