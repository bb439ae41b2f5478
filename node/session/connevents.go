package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/activity"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

// watchConnection passes a connection's events to the state machine until the connection ends, and returns how it
// ended.
func (s *Session) watchConnection(connCtx context.Context, deadline time.Duration) (how lifecycle.Ending) {
	timer, keepAlive := time.NewTimer(deadline), s.conn.StartKeepAlives(connCtx, s.client)
	defer timer.Stop()
	defer keepAlive.Stop()
	keeper := activity.Start(connCtx, s.conn.Hold.Cliente(), activeConnection{s, connCtx, s.client})
	defer keeper.Stop()

	for how == nil {
		select {
		case <-connCtx.Done():
			how = s.canceledEnding(connCtx)
		case <-s.quit:
			how = lifecycle.Stopped{Cause: s.conn.Cause()}
		case <-s.state.proceed:
			how = lifecycle.Ordered{}
		case <-timer.C:
			how = s.applyEvent(lifecycle.Overdue{}, timer)
		case e := <-s.conn.Events:
			how = s.applyEvent(s.translate(e), timer)
			keeper.Wake() // it waits for the login, nameChanged and phoneReturned
		}
	}
	return how
}

// applyEvent passes a connection's event, which may be nil, to the state machine, which may reset the deadline. It
// returns how the connection ends, or nil if it stays open.
func (s *Session) applyEvent(event lifecycle.Event, deadline *time.Timer) lifecycle.Ending {
	if ended, ok := event.(lifecycle.Ended); ok {
		return ended.How
	}
	if event == nil {
		return nil
	}
	for _, effect := range s.state.step(event) {
		switch effect := effect.(type) {
		case lifecycle.Close:
			return effect.How
		case lifecycle.Deadline:
			deadline.Reset(effect.In)
		}
	}
	return nil
}

// canceledEnding returns the ending for a connection whose context was canceled.
func (s *Session) canceledEnding(connCtx context.Context) lifecycle.Ending {
	if s.conn.Context().Err() != nil {
		return lifecycle.Stopped{Cause: s.conn.Cause()}
	}
	cause := context.Cause(connCtx)
	if !errors.Is(cause, account.ErrStoreUnavailable) { // the store is available, but rejected a ratchet update
		return lifecycle.Lost{Code: lifecycle.CodeUnanswered,
			Err: fmt.Errorf("a recipient's request to resend a message failed and is retried after the next login: %w", cause)}
	}
	return lifecycle.Lost{Code: storeCode(cause), Err: cause}
}

func storeCode(err error) string {
	if errors.Is(err, account.ErrStoreFailed) {
		return account.CodeStoreFailed
	}
	return account.CodeStoreUnavailable
}

// isCurrent reports whether a send that began at start used the current connection.
func (s *Session) isCurrent(start time.Time) bool {
	now := s.state.peek()
	return now.State == account.Ready && start.After(now.ConnectedAt)
}

// translate returns the state machine's event for an event from whatsmeow or conn, or nil if there is none.
func (s *Session) translate(event any) lifecycle.Event {
	switch e := event.(type) {
	case *events.QR:
		s.pairer.autoConfirmed.Store(false) // a new pairing
		return lifecycle.Codes{Codes: e.Codes}
	case *events.PairSuccess:
		s.recipients.Reset()
		s.groups.Reset()
		s.subjects.MarkOutdated()
		s.limits.Reset()
		s.limits.ExpectFirstLogin()
		s.sender.ExpectName()
		return lifecycle.Scanned{}
	case *events.PairError:
		return rejectedEvent(account.AuthFailure, lifecycle.CodePairing, e.Error)
	case lifecycle.NewSecret:
		return e
	case phoneCode:
		return lifecycle.PhoneCode{Code: string(e)}
	case *events.PairPasskeyRequest:
		request, err := json.Marshal(e.PublicKey)
		if err != nil { // impossible: the extensions came as JSON
			return lostEvent(lifecycle.CodePairing, err.Error())
		}
		return lifecycle.PasskeyRequested{Request: string(request)}
	case *events.PairPasskeyConfirmation:
		if e.SkipHandoffUX {
			s.pairer.confirmHandoff(s.client)
			return lifecycle.PasskeyAccepted{}
		}
		return lifecycle.PasskeyAccepted{Code: e.Code}
	case *events.PairPasskeyError:
		return lostEvent(lifecycle.CodePairing, e.Error.Error())
	case *events.ManualLoginReconnect:
		return lifecycle.Renewal{}
	case *events.Connected:
		if s.client.IsConnected() { // otherwise a Disconnected event follows
			return s.loggedIn()
		}
	case nameChanged: // after the first login, and whenever it changes on the phone
		return lifecycle.NameChanged{Name: string(e)}
	case *events.KeepAliveTimeout:
		return lostEvent(lifecycle.CodeUnresponsive, "WhatsApp did not respond to a keep-alive")
	case conn.AckTimedOut:
		if s.isCurrent(time.Time(e)) {
			return lostEvent(lifecycle.CodeUnresponsive, "WhatsApp did not acknowledge a message")
		}
	case conn.SocketBroken:
		if s.isCurrent(time.Time(e)) {
			return lifecycle.Dropped{}
		}
	case conn.Panicked:
		panic(e.Value) // so that the session restarts with a new client
	case *events.Disconnected:
		return lifecycle.Dropped{}
	case *events.LoggedOut:
		if !e.OnConnect {
			return rejectedEvent(account.DisconnectedLogout, lifecycle.CodeLoggedOut, errors.New("the phone removed this device"))
		}
		return lifecycle.LoginRefused{Reason: int(e.Reason), Text: e.Reason.String()}
	case *events.ConnectFailure:
		return lifecycle.LoginRefused{Reason: int(e.Reason), Text: strings.TrimSpace(e.Reason.String() + " " + e.Message)}
	case *events.CATRefreshError:
		return lostEvent(lifecycle.CodeLoginRefused, "WhatsApp requires a token that this client does not have (413 or 414)")
	case *events.StreamError:
		return lifecycle.StreamFailed{Code: e.Code}
	case *events.StreamReplaced:
		return lifecycle.Ended{How: lifecycle.Replaced{}}
	case *events.TemporaryBan:
		err := fmt.Errorf("402: WhatsApp has temporarily banned this account (%s)", e.Code)
		return lifecycle.Ended{How: lifecycle.Banned{For: e.Expire, Err: err}}
	case *events.ClientOutdated:
		return lifecycle.Ended{How: lifecycle.Outdated{}}
	}
	return nil
}

// withLock explains the removal of a device during a lock on new chats. WhatsApp does that itself, and another scan doesn't help.
func (s *Session) withLock(how lifecycle.Ending) lifecycle.Ending {
	removal, ok := how.(lifecycle.Refused)
	if !ok || removal.Code != lifecycle.CodeLoggedOut {
		return how
	}

	if until, _ := s.limits.LockedUntil(s.conn.Context()); !until.IsZero() { // an unreadable lock leaves the usual reason
		removal.Err = fmt.Errorf("this device was removed during WhatsApp's lock on new chats, which lasts until %s even if you link again",
			until.UTC().Format(time.RFC3339))
	}
	return removal
}

func lostEvent(code, text string) lifecycle.Event {
	return lifecycle.Ended{How: lifecycle.Lost{Code: code, Err: errors.New(text)}}
}

func rejectedEvent(state account.State, code string, err error) lifecycle.Event {
	return lifecycle.Ended{How: lifecycle.Refused{State: state, Code: code, Err: err}}
}

// loggedIn records the addresses of the connected device, and returns the LoggedIn event.
func (s *Session) loggedIn() lifecycle.Event {
	s.engine.metrics.Logins.Inc()
	s.engine.version.Accepted(s.usedVersion())
	device := s.client.Store
	s.conn.SetOwn(device.GetJID(), device.GetLID())
	event := lifecycle.LoggedIn{LID: device.GetLID().User, Name: s.conn.Current().Name}
	if device.ID != nil {
		event.Phone = "+" + device.ID.User
	}
	return event
}
