package eventlog

import (
	"context"
	_ "embed"
	"encoding/json"
	"strconv"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// This file reads single events for the lists of chats and messages (package chats). Any node may do so, not only the owner.

//go:embed statements/payloads_up_to.sql
var payloadsUpToSQL string

const (
	// sequenceRangeSQL reads the lowest and highest sequence numbers of account $1.
	sequenceRangeSQL = `SELECT COALESCE((SELECT MIN(sequence) FROM events WHERE cliente = $1), 0),
		COALESCE((SELECT MAX(sequence) FROM events WHERE cliente = $1), 0)`
	// fromEventsAt selects the events of account $1 with the sequence numbers $2. It is a lookup by keys: see database.translator.
	fromEventsAt = ` FROM (SELECT DISTINCT unnest($2::bigint[])) AS wanted (key),
		LATERAL (SELECT * FROM events WHERE cliente = $1::bigint AND sequence >= key ORDER BY sequence LIMIT 1) AS e WHERE sequence = key`
	// eventsAtSQL reads the events of account $1 with the sequence numbers $2.
	eventsAtSQL = "SELECT sequence, event, payload" + fromEventsAt + " ORDER BY sequence DESC"
	// fromEventsNamed is like fromEventsAt, for the identities $2.
	fromEventsNamed = ` FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM events WHERE cliente = $1::bigint AND identity >= key ORDER BY identity LIMIT 1) AS e WHERE identity = key`
	// acksSQL reads which of the receipts $2 the log of account $1 has.
	acksSQL = "SELECT identity" + fromEventsNamed
)

// FirstEventTime returns when the oldest event in an account's log was stored, or the zero time if the log is empty.
func (s *Store) FirstEventTime(ctx context.Context, c ownership.Cliente) (time.Time, error) {
	var at int64
	err := s.db.QueryRow(ctx, "SELECT COALESCE((SELECT created_at FROM events WHERE cliente = $1 ORDER BY sequence LIMIT 1), 0)", int64(c)).
		Scan(&at)
	return database.FromMicros(at), s.db.WrapError(err)
}

// SequenceRange returns the lowest and highest sequence numbers in an account's log, or 0 and 0 if it is empty.
func (s *Store) SequenceRange(ctx context.Context, c ownership.Cliente) (first, last int64, err error) {
	err = s.db.QueryRow(ctx, sequenceRangeSQL, int64(c)).Scan(&first, &last)
	return first, last, s.db.WrapError(err)
}

// EventsAt returns the events with the given sequence numbers, newest first. It sets only their Sequence, Name and Payload.
func (s *Store) EventsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error) {
	return s.queryPayloads(ctx, eventsAtSQL, int64(c), sequences)
}

// MaxEarlierBytes limits the total size of the payloads that EarlierMessages returns, not counting the last one.
const MaxEarlierBytes = 1 << 20

// EarlierMessages returns up to limit messages that precede the one with a sequence number in its chat, in the form and order of EventsAt.
// It stops early at MaxEarlierBytes.
func (s *Store) EarlierMessages(ctx context.Context, c ownership.Cliente, sequence int64, limit int) ([]account.Event, error) {
	if _, err := s.index.CatchUpAfter(ctx, c, sequence-1); err != nil {
		return nil, err
	}
	found, err := s.index.MessagesAt(ctx, c, []int64{sequence})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	places, err := s.index.PlacesBefore(ctx, c, found[0].Chat, found[0].Place, limit)
	if err != nil {
		return nil, err
	}
	sequences := make([]int64, len(places))
	for i, p := range places {
		sequences[i] = p.Sequence
	}
	return s.queryPayloads(ctx, payloadsUpToSQL, int64(c), sequences, int64(MaxEarlierBytes))
}

func (s *Store) queryPayloads(ctx context.Context, query string, args ...any) ([]account.Event, error) {
	rows, err := s.db.Query(database.Typed(ctx), query, args...)
	list, err := dbutil.ConvertRowFn[account.Event](func(row dbutil.Scannable) (e account.Event, err error) {
		err = row.Scan(&e.Sequence, &e.Name, &e.Payload)
		return e, err
	}).NewRowIter(rows, err).AsList()
	return list, s.db.WrapError(err)
}

// Acks returns the delivery state of messages that an account has sent. It omits messages without a receipt in the log.
func (s *Store) Acks(ctx context.Context, c ownership.Cliente, messageIDs []string) (map[string]account.Ack, error) {
	type receipt struct {
		id  string
		ack account.Ack
	}
	receipts := make(map[string]receipt, 5*len(messageIDs)) // by the event's identity
	identities := make([]string, 0, 5*len(messageIDs))
	for _, id := range messageIDs {
		for ack := account.AckError; ack <= account.AckPlayed; ack++ {
			if ack != account.AckPending {
				identity := "ack:" + database.SafeKey(id) + ":" + strconv.Itoa(int(ack))
				identities, receipts[identity] = append(identities, identity), receipt{id, ack}
			}
		}
	}
	rows, err := s.db.Query(database.Typed(ctx), acksSQL, int64(c), identities)
	found, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
	acks := make(map[string]account.Ack, len(messageIDs))
	for _, identity := range found {
		r := receipts[identity]
		if ack, ok := acks[r.id]; !ok || ackRank(r.ack) > ackRank(ack) {
			acks[r.id] = r.ack
		}
	}
	return acks, s.db.WrapError(err)
}

// Rejection returns why WhatsApp has rejected a message that an account has sent, or nil if the log has no such receipt.
func (s *Store) Rejection(ctx context.Context, c ownership.Cliente, messageID string) (*account.Rejection, error) {
	identity := "ack:" + database.SafeKey(messageID) + ":" + strconv.Itoa(int(account.AckError))
	events, err := s.queryPayloads(ctx, "SELECT sequence, event, payload"+fromEventsNamed, int64(c), []string{identity})
	if err != nil || len(events) == 0 {
		return nil, err
	}

	var receipt struct {
		Code  int       `json:"whatsapp_code"`
		Until time.Time `json:"until"`
	}
	_ = json.Unmarshal(events[0].Payload, &receipt) // the batcher of receipts wrote it
	return account.RejectionOf(receipt.Code, receipt.Until), nil
}
