package router

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/node/account"
)

// fakeSession is a session whose state the test controls.
type fakeSession struct {
	mu         sync.Mutex // guards the fields below
	snapshot   account.Snapshot
	changed    chan struct{}
	sendErr    error
	sent       []account.Message
	onSend     func() // called before a send returns
	onDelete   func()
	reupload   func(*account.Reupload) error
	uploaded   string // content of the last upload
	renewErr   error
	commandErr error // returned by all recorded commands
	contacts   []account.Contact
	limits     account.Limits
	commands   []string // in the order received
	linked     bool     // WhatsApp doesn't confirm a logout
	replayed   bool     // report every send as a replay
	delivered  []string // keys whose response was reported as delivered
	woken      atomic.Int32
}

func newFakeSession(s account.Snapshot) *fakeSession {
	return &fakeSession{snapshot: s, changed: make(chan struct{})}
}

func (s *fakeSession) Snapshot() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snapshot
}

func (s *fakeSession) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *fakeSession) setSnapshot(now account.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot = now
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *fakeSession) Do(_ context.Context, command account.Command) error {
	switch c := command.(type) {
	case *account.SendMessage:
		s.mu.Lock()
		s.sent = append(s.sent, c.Message)
		hook, err := s.onSend, s.sendErr
		s.mu.Unlock()
		if hook != nil {
			hook()
		}
		c.Sent = account.Sent{MessageID: "3EB0ID", Timestamp: time.Now(), Replayed: s.replayed}
		return err
	case *account.FindSend:
		c.Found = slices.ContainsFunc(s.messages(), func(m account.Message) bool { return m.Key == c.Key })
		return nil
	case *account.RenewQR:
		return s.renewErr
	case *account.Restart:
		return s.record("restart")
	case *account.Start:
		return s.record("start")
	case *account.Halt:
		return s.record("halt")
	case *account.ReloadSettings:
		return s.record("reload settings")
	case *account.Reupload:
		return s.reupload(c)
	case *account.Upload:
		all, err := io.ReadAll(io.NewSectionReader(c.File.Content, 0, c.File.Size))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.uploaded = string(all)
		return err
	case *account.Delete:
		if c.Confirmed = true; s.onDelete != nil {
			s.onDelete()
		}
		return s.record("delete")
	case *account.Logout:
		c.Confirmed = !s.linked
		return s.record("logout")
	case *account.PairByCode:
		c.Pairing = account.Pairing{Method: account.ByPhoneCode, Code: "ABCD-EFGH"}
		return s.record("pair " + c.Phone)
	case *account.CheckNumbers:
		c.Contacts = s.contacts
		return s.record("check " + strings.Join(c.Numbers, ",") + " " + c.Country)
	case *account.AddOptOut:
		c.Entry = account.OptOut{Phone: c.Who, LID: "77", Source: account.OptOutByAPI, CreatedAt: time.Unix(1e9, 0)}
		return s.record("opt out " + c.Who)
	case *account.RemoveOptOut:
		return s.record("opt in " + c.Who)
	case *account.ReadLimits:
		c.Limits = s.limits
		return s.record("limits")
	case *account.MarkRead:
		return s.record("read " + c.Chat)
	case *account.SubmitPasskey:
		return s.record("passkey")
	case *account.ConfirmPasskey:
		return s.record("confirm")
	}
	return fmt.Errorf("no command %T", command)
}

func (s *fakeSession) ResponseDelivered(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.delivered = append(s.delivered, key)
}

func (s *fakeSession) Wake()                     { s.woken.Add(1) }
func (s *fakeSession) WaitSaved(context.Context) {}

// record records a command and returns commandErr.
func (s *fakeSession) record(what string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commands = append(s.commands, what)
	return s.commandErr
}

func (s *fakeSession) messages() []account.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]account.Message(nil), s.sent...)
}
