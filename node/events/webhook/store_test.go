package webhook

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// fakeStore is an in-memory store of logs, webhooks, cursors and dead letters, with the fences that guard writes.
type fakeStore struct {
	mu         sync.Mutex // guards the fields below
	fences     map[ownership.Cliente]ownership.Token
	logs       map[ownership.Cliente][]account.Event
	webhooks   map[string]account.Webhook
	cursors    map[ownership.Cliente]map[string]int64
	inARow     []ownership.Cliente // see HoldAccount; for only one webhook
	letters    []account.Delivery
	number     int64                // Number of the last dead letter
	maxBatch   int                  // largest number of dead letters in one statement
	appendOnly bool                 // skip the search for a dead letter to replace, which is slow with many
	diskFull   bool                 // storing dead letters fails
	botPauses  map[string]time.Time // by chat
	reports    int                  // calls of ReportWebhook
	reportTime time.Duration        // how long each takes
	writes     int                  // statements that stored cursors
	reads      int                  // reads of logs
	err        error                // returned by every call
	versions   []string             // the published versions
	changed    chan struct{}
}

func newFakeStore() *fakeStore {
	return &fakeStore{
		fences: make(map[ownership.Cliente]ownership.Token), logs: make(map[ownership.Cliente][]account.Event),
		webhooks: make(map[string]account.Webhook), cursors: make(map[ownership.Cliente]map[string]int64),
		changed: make(chan struct{}),
	}
}

// accountLog is the log of one account.
type accountLog struct {
	*fakeStore
	cliente ownership.Cliente
}

func (l accountLog) Events(_ context.Context, after int64, limit int) ([]account.Event, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads++
	events := l.logs[l.cliente]
	from, _ := slices.BinarySearchFunc(events, after+1, func(e account.Event, s int64) int { return int(e.Sequence - s) })
	return slices.Clone(events[from:min(from+limit, len(events))]), l.err
}

func (s *fakeStore) Webhooks(_ context.Context, accounts []ownership.Cliente, ids []string) (found []account.Webhook, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.webhooks {
		if slices.Contains(accounts, ownership.Cliente(w.Cliente)) || slices.Contains(ids, w.ID) {
			found = append(found, w)
		}
	}
	slices.SortFunc(found, func(a, b account.Webhook) int { return strings.Compare(a.ID, b.ID) })
	return found, s.err
}

func (s *fakeStore) CountGone(context.Context) (map[ownership.Cliente]int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts := make(map[ownership.Cliente]int)
	for _, w := range s.webhooks {
		if w.IsGone() {
			counts[ownership.Cliente(w.Cliente)]++
		}
	}
	return counts, nil
}

func (s *fakeStore) ListWebhooks(ctx context.Context, c ownership.Cliente, offset int64, limit int) ([]account.Webhook, error) {
	own, err := s.Webhooks(ctx, []ownership.Cliente{c}, nil)
	own = own[min(offset, int64(len(own))):]
	return own[:min(limit, len(own))], err
}

func (s *fakeStore) Webhook(_ context.Context, id string) (account.Webhook, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, ok := s.webhooks[id]
	if !ok {
		return w, account.ErrNoWebhook
	}
	return w, s.err
}

func (s *fakeStore) PutWebhook(_ context.Context, w account.Webhook, from account.StartPoint) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.webhooks[w.ID] = w
	for c, events := range s.logs {
		if len(events) > 0 && (w.Cliente == 0 || w.Cliente == int64(c)) {
			at := events[len(events)-1].Sequence
			if from.Sequence > 0 {
				at = from.Sequence - 1
			}
			s.move(c, w.ID, at)
		}
	}
	return s.err
}

func (s *fakeStore) move(c ownership.Cliente, webhook string, at int64) {
	if s.cursors[c] == nil {
		s.cursors[c] = make(map[string]int64)
	}
	s.cursors[c][webhook] = max(at, s.cursors[c][webhook])
}

func (s *fakeStore) ChangeWebhook(_ context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, ok := s.webhooks[id]
	if !ok {
		return w, account.ErrNoWebhook
	}
	if s.err != nil {
		return w, s.err
	}
	if err := change(&w); err != nil {
		return w, err
	}
	s.webhooks[id] = w
	return w, nil
}

func (s *fakeStore) DeleteWebhook(_ context.Context, id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.webhooks, id)
	return s.err
}

func (s *fakeStore) ReportWebhook(_ context.Context, id string, since time.Time, response string) error {
	time.Sleep(s.reportTime)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports++
	w := s.webhooks[id]
	if w.FailingSince.IsZero() || since.IsZero() {
		w.FailingSince = since
	}
	w.LastError = response
	s.webhooks[id] = w
	return s.err
}

func (s *fakeStore) CountWebhooks(context.Context, []account.Webhook) error { return nil }

func (s *fakeStore) Cursors(_ context.Context, accounts []ownership.Cliente) (map[ownership.Cliente][]account.Cursor, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := make(map[ownership.Cliente][]account.Cursor)
	for _, c := range accounts {
		for webhook, at := range s.cursors[c] {
			found[c] = append(found[c], account.Cursor{Webhook: webhook, Sequence: at})
		}
	}
	return found, s.err
}

func (s *fakeStore) Save(
	_ context.Context, cursors map[*ownership.Hold][]account.Cursor, deliveries map[*ownership.Hold][]account.Delivery,
) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(cursors) > 0 {
		s.writes++
	}
	if s.diskFull && len(deliveries) > 0 {
		return errors.New("no space")
	}
	if s.err != nil {
		return s.err
	}

	before := s.number
	for _, batch := range deliveries {
		for _, l := range batch {
			if l.State == account.DeliveryDone {
				s.drop(l)
				continue
			}
			if !s.appendOnly {
				s.drop(l)
			}
			s.number++
			l.Number = s.number
			s.letters = append(s.letters, l)
		}
	}
	s.maxBatch = max(s.maxBatch, int(s.number-before))

	for hold, moved := range cursors {
		for _, m := range moved {
			if s.fences[hold.Cliente()] == hold.Token() {
				s.move(hold.Cliente(), m.Webhook, m.Sequence)
			}
		}
	}
	return nil
}

func (s *fakeStore) PauseEnds(_ context.Context, _ ownership.Cliente, chats []address.Chat) ([]time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return []time.Time{s.botPauses[chats[0][0]]}, s.err
}

func (s *fakeStore) drop(l account.Delivery) {
	s.letters = slices.DeleteFunc(s.letters, func(o account.Delivery) bool {
		return o.Webhook == l.Webhook && o.Cliente == l.Cliente && o.Sequence() == l.Sequence()
	})
}

func (s *fakeStore) WithPending(_ context.Context, accounts []ownership.Cliente) (map[ownership.Cliente][]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := make(map[ownership.Cliente][]string)
	for _, l := range s.letters {
		if c := ownership.Cliente(l.Cliente); l.State.IsPending() && slices.Contains(accounts, c) && !slices.Contains(found[c], l.Webhook) {
			found[c] = append(found[c], l.Webhook)
		}
	}
	return found, s.err
}

func (s *fakeStore) Pending(
	_ context.Context, c ownership.Cliente, webhook string, after int64, limit int,
) (found []account.Delivery, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.letters {
		if l.State.IsPending() && l.Cliente == int64(c) && l.Webhook == webhook && l.Sequence() > after {
			found = append(found, l)
		}
	}
	slices.SortFunc(found, func(x, y account.Delivery) int { return int(x.Sequence() - y.Sequence()) })
	return found[:min(len(found), limit)], s.err
}

func (s *fakeStore) DeadLetters(_ context.Context, webhook string, cliente, _ int64, limit int) ([]account.Delivery, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found []account.Delivery
	for _, l := range slices.Backward(s.letters) {
		if l.Webhook == webhook && !l.State.IsPending() && (cliente == 0 || l.Cliente == cliente) && len(found) < limit {
			found = append(found, l)
		}
	}
	return found, s.err
}

// redriveBatch is how many dead letters one call marks.
const redriveBatch = 100

func (s *fakeStore) LastDeadLetter(_ context.Context, webhook string) (last int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.letters {
		if l.Webhook == webhook {
			last = max(last, l.Number)
		}
	}
	return last, s.err
}

func (s *fakeStore) Redrive(_ context.Context, webhook string, _, after, upTo int64) (n int, last int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return 0, 0, s.err
	}
	for i := range s.letters {
		if l := &s.letters[i]; l.Webhook == webhook && l.Number > after && l.Number <= upTo && n < redriveBatch {
			l.State, last = account.DeliveryWaiting, l.Number
			n++
		}
	}
	return n, last, nil
}

// The next three methods implement Notifier.
func (s *fakeStore) NotifiedVersions(string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.versions)
}

func (s *fakeStore) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *fakeStore) Synced() bool { return true }

func (s *fakeStore) publish(_ context.Context, _, version string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.versions = append(s.versions, version)
	close(s.changed)
	s.changed = make(chan struct{})
	return nil
}
