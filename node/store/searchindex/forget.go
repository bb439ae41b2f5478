package searchindex

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/util/exslices"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/database"
)

const (
	// relatedSQL reads the messages of account $1 with the IDs $2, and their changes of kind $3.
	relatedSQL = "SELECT " + rowColumns + ` FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND message_id = key AND kind <= $3 ORDER BY message_id, kind) AS m
		WHERE kind + 0 < 2 OR kind = $3`
	deleteBlockSQL = `DELETE FROM search_terms WHERE cliente = $1 AND last_sequence BETWEEN $2 AND $3
		RETURNING bucket, postings, oldest, newest, version`
	lastRemainingSQL = `SELECT sequence FROM messages WHERE cliente = $1 AND sequence BETWEEN $2 AND $3
		AND NOT (sequence = ANY ($4::bigint[])) ORDER BY sequence DESC LIMIT 1 FOR SHARE`
)

// Forget removes the hashes of some events' words, in the transaction that goes on to delete or change those events. Their blocks stay
// searchable, and get a negative version so that they are indexed again. Forget returns errors untranslated.
func Forget(ctx context.Context, db *database.Client, c ownership.Cliente, deleted, changed []int64) error {
	x := New(db)

	// The words of a message may be stored under any of its edits.
	sources, err := x.readRows(ctx, sourcesSQL, int64(c), slices.Concat(deleted, changed), int64(chatindex.Edit))
	if err != nil {
		return err
	}
	ids := exslices.CastFunc(sources, func(r row) string { return r.messageID })
	related, err := x.readRows(ctx, relatedSQL, int64(c), ids, int64(chatindex.Edit))
	if err != nil {
		return err
	}

	byBlock := make(map[int64][]int64)
	for _, sequence := range slices.Concat(deleted, exslices.CastFunc(related, func(r row) int64 { return r.sequence })) {
		block := sequence / account.SearchBlockSize
		byBlock[block] = append(byBlock[block], sequence)
	}
	for _, block := range slices.Sorted(maps.Keys(byBlock)) {
		if err := x.forgetInBlock(ctx, c, block, byBlock[block], deleted); err != nil {
			return err
		}
	}
	return nil
}

// forgetInBlock replaces the rows of a block by rows without the words of some events. The new rows cascade from a message that remains.
func (x *Index) forgetInBlock(ctx context.Context, c ownership.Cliente, block int64, events, deleted []int64) error {
	start := block * account.SearchBlockSize
	end := start + account.SearchBlockSize - 1

	var last int64
	err := x.db.QueryRow(database.Typed(ctx), lastRemainingSQL, int64(c), start, end, append([]int64{}, deleted...)).Scan(&last)
	if errors.Is(err, sql.ErrNoRows) {
		return nil // the rows go with the block's messages
	}
	if err != nil {
		return err
	}

	var b account.SearchBlock
	var postings [][]byte
	rows, err := x.db.Query(ctx, deleteBlockSQL, int64(c), start, end)
	buckets, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (bucket int64, err error) {
		var stored []byte
		err = row.Scan(&bucket, &stored, &b.Oldest, &b.Newest, &b.Version)
		postings = append(postings, withoutWords(stored, events, deleted))
		return bucket, err
	}, err).AsList()
	if err != nil || len(buckets) == 0 {
		return err
	}

	_, err = x.db.Exec(ctx, putBlockSQL, int64(c), block, last, b.Oldest, b.Newest, buckets, postings, min(b.Version, -b.Version))
	return err
}

// withoutWords removes some events from the postings of a bucket. Those that aren't deleted get a posting without a hash, which matches
// every word. node/events/search/postings.go describes the format.
func withoutWords(postings []byte, events, deleted []int64) []byte {
	var isRemoved [account.SearchBlockSize]bool
	var kept []uint32
	for _, sequence := range events {
		offset := uint32(sequence % account.SearchBlockSize)
		isRemoved[offset] = true
		if !slices.Contains(deleted, sequence) {
			kept = append(kept, offset)
		}
	}

	for ; len(postings) >= 4; postings = postings[4:] {
		if posting := binary.BigEndian.Uint32(postings); !isRemoved[posting%account.SearchBlockSize] {
			kept = append(kept, posting)
		}
	}
	slices.Sort(kept)

	encoded := []byte{}
	for _, posting := range kept {
		encoded = binary.BigEndian.AppendUint32(encoded, posting)
	}
	return encoded
}
