package chats

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Log holds the events of all accounts.
type Log interface {
	// SequenceRange returns the lowest and the highest sequence number in an account's log, or 0 and 0 if it is empty.
	SequenceRange(ctx context.Context, c ownership.Cliente) (first, last int64, err error)
	// ScanBackward returns the chat events with sequence numbers in [first, before), newest first. If words (at most
	// three) isn't empty, it returns only events whose payload contains one of them. It may stop early if events are
	// large; end is the lowest number that it covered.
	ScanBackward(ctx context.Context, c ownership.Cliente, first, before int64, words []string) (list []account.Event, end int64, err error)
	// EventsAt returns the events with these sequence numbers that still exist, newest first.
	EventsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error)
	// Acks returns the delivery status of those outgoing messages that have receipts.
	Acks(ctx context.Context, c ownership.Cliente, messageIDs []string) (map[string]account.Ack, error)
	// People returns what the account knows about each of the given phone numbers (digits) and LIDs (JIDs), in that
	// order.
	People(ctx context.Context, c ownership.Cliente, phones, lids []string) ([]account.Person, error)
}

// Reader reads chats.
type Reader struct{ Log Log }

// Limits for one request. On SQLite a query blocks all other reads and writes, so each query is kept small.
const (
	scanBatch   = 500     // sequence numbers per query
	maxBytes    = 8 << 20 // total size of the payloads
	pickBatch   = 100     // events of a cursor per query
	scanTimeout = 1500 * time.Millisecond
)

// scan reads the log of an account backward, within the limits of a request.
type scan struct {
	log      Log
	cliente  ownership.Cliente
	words    []string
	first    int64 // the log's lowest sequence number
	before   int64 // the next events have lower sequence numbers
	left     int64 // remaining budget of sequence numbers
	bytes    int   // remaining budget of bytes
	deadline time.Time
}

func (r Reader) scan(ctx context.Context, c ownership.Cliente, from int64, words []string, numbers int64) (*scan, error) {
	first, last, err := r.Log.SequenceRange(ctx, c)
	return &scan{log: r.Log, cliente: c, words: words, first: max(first, 1), before: min(from, last+1), left: numbers, bytes: maxBytes,
		deadline: time.Now().Add(scanTimeout)}, err
}

// ended reports whether the scan has reached the start of the log.
func (s *scan) ended() bool { return s.before <= s.first }

// exhausted reports whether the scan has used up its time, its bytes, or all but reserve of its sequence numbers.
func (s *scan) exhausted(reserve int64) bool {
	return s.left <= reserve || s.bytes <= 0 || !time.Now().Before(s.deadline)
}

func (s *scan) next(ctx context.Context) ([]entry, error) {
	events, end, err := s.log.ScanBackward(ctx, s.cliente, max(s.first, s.before-min(scanBatch, s.left)), s.before, s.words)
	s.left -= s.before - end
	s.before = end
	for _, e := range events {
		s.bytes -= len(e.Payload)
	}
	return parseEntries(events), err
}

// pick returns the events that a cursor has kept, without their payloads.
func (r Reader) pick(ctx context.Context, c ownership.Cliente, kept []int64) (list []entry, err error) {
	for batch := range slices.Chunk(kept, pickBatch) {
		events, err := r.Log.EventsAt(ctx, c, batch)
		if err != nil {
			return nil, err
		}
		for _, e := range parseEntries(events) {
			if e.payload = nil; e.isMessage() {
				e.Text, e.Caption = nil, nil
			}
			list = append(list, e)
		}
	}
	return list, nil
}
