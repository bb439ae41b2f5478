package selftest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
)

// side is one of the two accounts.
type side struct {
	id    uint64
	State account.State `json:"state"`
	Phone string        `json:"phone"`
	Name  string        `json:"name"`
	Label string        `json:"label"`

	mu        sync.Mutex // guards the fields below
	events    []event    // since the start of the run
	started   bool       // the stream has its position
	streamErr error      // why the stream has ended
	changed   notify.Change
}

type event struct {
	Name    string  `json:"event"`
	Payload payload `json:"payload"`
}

// payload has the fields that the checks read, from all types of events.
type payload struct {
	ID       string        `json:"id"`
	Chat     string        `json:"chat"`
	From     string        `json:"from"`
	FromMe   bool          `json:"from_me"`
	Type     string        `json:"type"`
	Text     string        `json:"text"`
	Emoji    string        `json:"emoji"`
	Album    string        `json:"album"`
	Options  []string      `json:"options"`
	Ack      account.Ack   `json:"ack"`
	State    account.State `json:"state"`
	Pinned   bool          `json:"pinned"`
	Forward  bool          `json:"forwarded"`
	ReplyTo  reference     `json:"reply_to"`
	RefersTo reference     `json:"refers_to"`
	Media    struct {
		SHA256    string `json:"sha256"`
		Animated  bool   `json:"animated"`
		VideoNote bool   `json:"video_note"`
	} `json:"media"`
}

type reference struct {
	ID string `json:"id"`
}

// followedEvents are the events that the checks wait for.
var followedEvents = []string{
	account.EventMessage, account.EventAck, account.EventReaction, account.EventEdited, account.EventRevoked, account.EventPinned,
	account.EventVote, account.EventChatHistory, account.EventStatus,
}

// follow starts to record both accounts' events, if the run sends anything. It returns once no event can be missed.
func (r *run) follow(ctx context.Context) (stop func(), err error) {
	if !r.Send {
		return func() {}, nil
	}

	streams, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	stop = func() {
		cancel()
		running.Wait()
	}

	for _, s := range []*side{r.first, r.second} {
		running.Go(func() {
			err := r.api.Follow(streams, s.id, followedEvents, s.record)
			s.update(func() { s.streamErr = err })
		})
		if err := s.await(ctx, r.Wait, func() bool { return s.started }); err != nil {
			stop()
			return nil, fmt.Errorf("follow the events of account %d: %w", s.id, err)
		}
	}
	return stop, nil
}

func (s *side) update(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	s.changed.Broadcast()
}

// record stores a frame of the account's stream.
func (s *side) record(data string) error {
	if data == "" {
		s.update(func() { s.started = true })
		return nil
	}

	var e event
	if err := json.Unmarshal([]byte(data), &e); err != nil {
		return fmt.Errorf("invalid event: %w", err)
	}
	s.update(func() { s.events = append(s.events, e) })
	return nil
}

// errNotSeen means that WhatsApp has accepted a request, but its result hasn't reached the account.
var errNotSeen = errors.New("nothing arrived")

// await waits until done returns true. It calls done with s.mu held.
func (s *side) await(ctx context.Context, wait time.Duration, done func() bool) error {
	timeout := time.After(wait)
	for {
		s.mu.Lock()
		isDone, streamErr, changed := done(), s.streamErr, s.changed.Wait()
		s.mu.Unlock()
		if isDone {
			return nil
		}
		if streamErr != nil {
			return streamErr
		}

		select {
		case <-changed:
		case <-timeout:
			return fmt.Errorf("%w at account %d within %v", errNotSeen, s.id, wait)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// matchingLocked returns the recorded events with a name that match.
func (s *side) matchingLocked(name string, matches func(payload) bool) (found []payload) {
	for _, e := range s.events {
		if e.Name == name && matches(e.Payload) {
			found = append(found, e.Payload)
		}
	}
	return found
}

func (s *side) count(name string, matches func(payload) bool) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.matchingLocked(name, matches))
}

// isLoggedOut reports whether the account has lost its link during the run.
func (s *side) isLoggedOut() bool {
	lost := []account.State{account.DisconnectedLogout, account.DisconnectedBanned}
	return s.count(account.EventStatus, func(p payload) bool { return slices.Contains(lost, p.State) }) > 0
}

// awaitEvent returns the first event of an account that has a name and matches.
func (r *run) awaitEvent(ctx context.Context, s *side, name string, matches func(payload) bool) (payload, error) {
	var found []payload
	err := s.await(ctx, r.Wait, func() bool {
		found = s.matchingLocked(name, matches)
		return len(found) > 0
	})
	if err != nil {
		return payload{}, err
	}
	return found[0], nil
}

// awaitMessage returns a message once an account has received it.
func (r *run) awaitMessage(ctx context.Context, s *side, id string) (payload, error) {
	return r.awaitEvent(ctx, s, account.EventMessage, func(p payload) bool { return p.ID == id })
}
