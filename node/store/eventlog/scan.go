package eventlog

import (
	"context"
	_ "embed"
	"strconv"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// This file scans logs backward for the lists of chats and messages (package chats). Any node may do so, not only the
// owner.

//go:embed statements/scan_backward.sql
var scanBackwardSQL string

const (
	// sequenceRangeSQL reads the lowest and highest sequence numbers of account $1.
	sequenceRangeSQL = `SELECT COALESCE((SELECT MIN(sequence) FROM events WHERE cliente = $1), 0),
		COALESCE((SELECT MAX(sequence) FROM events WHERE cliente = $1), 0)`
	// eventsAtSQL reads the events of account $1 with the sequence numbers $2.
	eventsAtSQL = "SELECT sequence, event, payload FROM events WHERE cliente = $1 AND sequence = ANY ($2::bigint[]) ORDER BY sequence DESC"
	// acksSQL reads which of the receipts $2 the log of account $1 has.
	acksSQL = "SELECT identity FROM events WHERE cliente = $1 AND identity = ANY ($2::text[])"
)

// SequenceRange returns the lowest and highest sequence numbers in an account's log, or 0 and 0 if it is empty.
func (s *Store) SequenceRange(ctx context.Context, c ownership.Cliente) (first, last int64, err error) {
	err = s.db.QueryRow(ctx, sequenceRangeSQL, int64(c)).Scan(&first, &last)
	return first, last, s.db.WrapError(err)
}

// MaxScanBytes limits the total size of the payloads that ScanBackward returns, not counting the last one.
const MaxScanBytes = 1 << 20

// ScanBackward returns the chat events whose sequence numbers are in [first, before), newest first. If words isn't
// empty, it returns only events whose payload contains one of them. There may be up to three words, without LIKE
// wildcards. Only the Sequence, Name and Payload of the events are set.
//
// The scan stops early at MaxScanBytes. end is the lowest sequence number that it has covered.
func (s *Store) ScanBackward(
	ctx context.Context, c ownership.Cliente, first, before int64, words []string,
) (list []account.Event, end int64, err error) {
	patterns := [3]string{"%"}
	for i, word := range words {
		patterns[i] = "%" + word + "%"
	}
	list, err = s.queryPayloads(ctx, scanBackwardSQL, int64(c), first, before, patterns[0], patterns[1], patterns[2], MaxScanBytes)
	size := 0
	for _, e := range list {
		size += len(e.Payload)
	}
	if size >= MaxScanBytes {
		return list, list[len(list)-1].Sequence, err
	}
	return list, first, err
}

// EventsAt returns the events with the given sequence numbers, in the same form and order as ScanBackward.
func (s *Store) EventsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error) {
	return s.queryPayloads(database.Typed(ctx), eventsAtSQL, int64(c), sequences)
}

func (s *Store) queryPayloads(ctx context.Context, query string, args ...any) ([]account.Event, error) {
	rows, err := s.db.Query(ctx, query, args...)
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
