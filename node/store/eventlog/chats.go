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

// This file reads logs backwards for lists of chats and messages (package chats). Any node does, whoever owns the account.

//go:embed statements/back.sql
var backSQL string

const (
	// numbersSQL reads the ends of the log of cliente $1.
	numbersSQL = `SELECT COALESCE((SELECT MIN(sequence) FROM events WHERE cliente = $1), 0),
		COALESCE((SELECT MAX(sequence) FROM events WHERE cliente = $1), 0)`
	// pickSQL reads the events of cliente $1 with the numbers $2.
	pickSQL = "SELECT sequence, event, payload FROM events WHERE cliente = $1 AND sequence = ANY ($2::bigint[]) ORDER BY sequence DESC"
	// acksSQL reads which of the receipts $2 the log of cliente $1 has.
	acksSQL = "SELECT identity FROM events WHERE cliente = $1 AND identity = ANY ($2::text[])"
)

// Numbers returns the lowest and the highest sequence in a cliente's log, or 0 and 0 if it is empty.
func (s *Store) Numbers(ctx context.Context, c ownership.Cliente) (first, last int64, err error) {
	err = s.db.QueryRow(ctx, numbersSQL, int64(c)).Scan(&first, &last)
	return first, last, s.db.WrapError(err)
}

// MaxScanBytes is how many bytes of payloads Back returns, the last one excepted.
const MaxScanBytes = 1 << 20

// Back returns the events with a sequence from first up to but not including before that concern chats, the newest first. Of these, it
// returns only those whose payload contains one of up to three words, which have no signs of LIKE; without words, all. Events have
// their Sequence, Name and Payload only. It may end early where they are large: it has read down to sequence end.
func (s *Store) Back(
	ctx context.Context, c ownership.Cliente, first, before int64, words []string,
) (list []account.Event, end int64, err error) {
	patterns := [3]string{"%"}
	for i, word := range words {
		patterns[i] = "%" + word + "%"
	}
	list, err = s.concerning(ctx, backSQL, int64(c), first, before, patterns[0], patterns[1], patterns[2], MaxScanBytes)
	size := 0
	for _, e := range list {
		size += len(e.Payload)
	}
	if size >= MaxScanBytes {
		return list, list[len(list)-1].Sequence, err
	}
	return list, first, err
}

// Pick returns the events with these sequences, like Back.
func (s *Store) Pick(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error) {
	return s.concerning(database.Typed(ctx), pickSQL, int64(c), sequences)
}

func (s *Store) concerning(ctx context.Context, query string, args ...any) ([]account.Event, error) {
	rows, err := s.db.Query(ctx, query, args...)
	list, err := dbutil.ConvertRowFn[account.Event](func(row dbutil.Scannable) (e account.Event, err error) {
		err = row.Scan(&e.Sequence, &e.Name, &e.Payload)
		return e, err
	}).NewRowIter(rows, err).AsList()
	return list, s.db.WrapError(err)
}

// Acks returns how far messages have got that a cliente has sent. It leaves out those of which the log has no receipt.
func (s *Store) Acks(ctx context.Context, c ownership.Cliente, messageIDs []string) (map[string]account.Ack, error) {
	type receipt struct {
		id  string
		ack account.Ack
	}
	of := make(map[string]receipt, 5*len(messageIDs)) // by the event's identity
	identities := make([]string, 0, 5*len(messageIDs))
	for _, id := range messageIDs {
		for ack := account.AckError; ack <= account.AckPlayed; ack++ {
			if ack != account.AckPending {
				identity := "ack:" + database.SafeKey(id) + ":" + strconv.Itoa(int(ack))
				identities, of[identity] = append(identities, identity), receipt{id, ack}
			}
		}
	}
	rows, err := s.db.Query(database.Typed(ctx), acksSQL, int64(c), identities)
	found, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
	acks := make(map[string]account.Ack, len(messageIDs))
	for _, identity := range found {
		r := of[identity]
		if ack, ok := acks[r.id]; !ok || further(r.ack) > further(ack) {
			acks[r.id] = r.ack
		}
	}
	return acks, s.db.WrapError(err)
}
