package resolve

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/groupchat"
)

// SubjectStore stores the subjects of the groups in the list of chats. A group is listed while it has stored messages.
type SubjectStore interface {
	// Subject returns a group's stored subject, or "" if it has none, and whether the group is listed.
	Subject(ctx context.Context, group string) (subject string, listed bool, err error)
	// PutSubjects stores subjects by group JID. It skips groups that aren't listed.
	PutSubjects(ctx context.Context, subjects map[string]string) error
}

const (
	// subjectCheckInterval is the minimum time between two checks of a group's stored subject. A check is repeated because a query may
	// have failed, or retention may have deleted the subject with the group's last message.
	subjectCheckInterval = time.Hour
	// subjectQueryPause spaces out the queries of an account whose groups all have new messages, as after a long outage.
	subjectQueryPause = 500 * time.Millisecond
)

// Subjects keeps the subjects of groups current in the list of chats. Messages don't carry a subject, so it asks WhatsApp when a group
// without one gets a message. It has a goroutine only while groups wait for that check. It is safe for concurrent use.
type Subjects struct {
	conn      *conn.Conn
	store     SubjectStore
	writeLock chan struct{} // capacity 1: held during a write, so that an older subject can't overwrite a newer one

	mu         sync.Mutex // guards the fields below
	groups     map[types.JID]groupSubject
	queue      []types.JID // groups to check; the first is being checked
	outdatedAt time.Time   // when WhatsApp last reported missed notifications; zero if it hasn't
}

// groupSubject is what a session knows about the subject of one group.
type groupSubject struct {
	subject   string
	learnedAt time.Time // zero if WhatsApp hasn't told this session
	checkedAt time.Time // when the group was last queued
}

// NewSubjects returns the Subjects of an account.
func NewSubjects(c *conn.Conn, store SubjectStore) *Subjects {
	return &Subjects{conn: c, store: store, writeLock: make(chan struct{}, 1)}
}

// HandleChange stores the subject from a notification. It returns false if WhatsApp must deliver the notification again.
func (s *Subjects) HandleChange(connCtx context.Context, group types.JID, subject string) bool {
	now := time.Now()
	s.remember(group, subject, now)
	err := s.Save(connCtx, map[string]string{group.String(): subject}, now)
	return err == nil || errors.Is(err, account.ErrValueRejected)
}

// Save stores subjects, by group JID, that were current at asOf. If the session has learned a later subject, it stores that instead.
func (s *Subjects) Save(ctx context.Context, subjects map[string]string, asOf time.Time) error {
	select {
	case s.writeLock <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-s.writeLock }()
	subjects = maps.Clone(subjects)
	s.mu.Lock()
	for group, known := range s.groups {
		if _, ok := subjects[group.String()]; ok && known.learnedAt.After(asOf) {
			subjects[group.String()] = known.subject
		}
	}
	s.mu.Unlock()
	return s.store.PutSubjects(ctx, subjects)
}

// MarkOutdated makes the next message in each group query its subject again. Call it when notifications were missed.
func (s *Subjects) MarkOutdated() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.groups, s.outdatedAt = nil, time.Now()
}

// MessageStored makes sure that a chat has a subject, if it is a group. It doesn't block.
func (s *Subjects) MessageStored(chat types.JID) {
	if chat.Server != types.GroupServer {
		return
	}
	s.update(chat, func(g *groupSubject) {
		if time.Since(g.checkedAt) < subjectCheckInterval {
			return
		}
		g.checkedAt = time.Now()
		if s.queue = append(s.queue, chat); len(s.queue) == 1 {
			s.conn.Node.Work.Go(func() { s.checkQueue(chat) })
		}
	})
}

// remember notes a subject that was current at asOf, so that the group's first message needs no query.
func (s *Subjects) remember(group types.JID, subject string, asOf time.Time) {
	s.update(group, func(g *groupSubject) {
		if !asOf.Before(g.learnedAt) {
			g.subject, g.learnedAt = subject, asOf
		}
	})
}

// update calls change with a group's entry while it holds mu.
func (s *Subjects) update(group types.JID, change func(*groupSubject)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.groups == nil {
		s.groups = make(map[types.JID]groupSubject)
	}
	g := s.groups[group]
	change(&g)
	s.groups[group] = g
}

// checkQueue checks the queued groups, starting with the first, until none is left or the session ends.
func (s *Subjects) checkQueue(group types.JID) {
	ctx := s.conn.Context() // a store failure under the connection's context would end the connection
	for more := true; more; group, more = s.next() {
		pause, err := s.check(ctx, group)
		var rejection *account.RejectedError
		switch {
		case errors.As(err, &rejection):
			pause = max(pause, rejection.Backoff)
		case errors.Is(err, account.ErrNotReady), errors.Is(err, account.ErrStoreUnavailable):
			s.checkAtNextMessage(group)
		case err != nil && ctx.Err() == nil:
			s.conn.LogLimiter.Log(s.conn.Log, slog.LevelWarn, "reading a group's subject failed", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// next removes the first group from the queue, and returns the one that follows it.
func (s *Subjects) next() (group types.JID, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queue = s.queue[1:]; len(s.queue) == 0 {
		s.queue = nil
		return group, false
	}
	return s.queue[0], true
}

func (s *Subjects) checkAtNextMessage(group types.JID) {
	s.update(group, func(g *groupSubject) { g.checkedAt = time.Time{} })
}

// check stores a group's subject if it is missing or may be outdated. It returns how long to wait before the next check.
func (s *Subjects) check(ctx context.Context, group types.JID) (pause time.Duration, err error) {
	stored, listed, err := s.store.Subject(ctx, group.String())
	if err != nil {
		return 0, err
	}
	if !listed { // the message was a reaction or another change
		s.checkAtNextMessage(group)
		return 0, nil
	}
	s.mu.Lock()
	known, outdatedAt := s.groups[group], s.outdatedAt
	s.mu.Unlock()
	if !known.learnedAt.After(outdatedAt) {
		if stored != "" && outdatedAt.IsZero() {
			return 0, nil
		}
		pause, known.learnedAt = subjectQueryPause, time.Now()
		if known.subject, err = s.query(ctx, group); err != nil {
			return pause, err
		}
		s.remember(group, known.subject, known.learnedAt)
	}
	if known.subject == stored {
		return pause, nil
	}
	return pause, s.Save(ctx, map[string]string{group.String(): known.subject}, known.learnedAt)
}

// query asks WhatsApp for a group's subject. It bypasses whatsmeow, which would keep the group's members in memory.
func (s *Subjects) query(ctx context.Context, group types.JID) (string, error) {
	resp, err := s.conn.Query(ctx, conn.IQ{Namespace: "w:g2", Type: "get", To: group, Content: []waBinary.Node{groupchat.Query()}})
	if err != nil {
		return "", s.conn.QueryError(err)
	}
	row, err := groupchat.Row(resp)
	if err != nil {
		return "", err
	}
	return row.AttrGetter().OptionalString("subject"), nil
}
