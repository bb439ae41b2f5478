// Package searchindex stores the rows of the search index, and finds the messages to which their postings lead. Package
// node/events/search defines the postings, and decides when a block is indexed.
//
// Any node may index any account, without a fence: a row only saves work, and no result depends on whether it exists.
package searchindex

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/occupied_blocks.sql
	occupiedBlocksSQL string
	//go:embed statements/put_block.sql
	putBlockSQL string
)

// Postgres may read all of an account's rows for MIN, MAX or = ANY if it estimates that there are few. These statements use an order, a
// range or a lookup by keys (see database.translator) instead.
const (
	indexedBlocksSQL = "SELECT block, oldest, newest, version FROM search_terms WHERE cliente = $1 AND bucket = 0 ORDER BY block DESC"
	sequenceRangeSQL = `SELECT COALESCE((SELECT sequence FROM messages WHERE cliente = $1 ORDER BY sequence LIMIT 1), 0),
		COALESCE((SELECT sequence FROM messages WHERE cliente = $1 ORDER BY sequence DESC LIMIT 1), 0)`
	postingsSQL = `SELECT block, postings FROM search_terms
		WHERE cliente = $1 AND bucket = $2 AND block = ANY ($3::bigint[]) AND block BETWEEN $4 AND $5`
	lastSequenceSQL = `SELECT COALESCE((SELECT sequence FROM messages WHERE cliente = $1 AND sequence BETWEEN $2 AND $3
		ORDER BY sequence DESC LIMIT 1), 0)`
	// fromMessagesAt selects the rows of account $1 with the sequence numbers $2.
	fromMessagesAt = ` FROM (SELECT DISTINCT unnest($2::bigint[])) AS wanted (key),
		LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND sequence >= key ORDER BY sequence LIMIT 1) AS m WHERE sequence = key`
	countSQL = "SELECT COUNT(*)" + fromMessagesAt
)

// Index is the search index of all accounts. It is safe for concurrent use.
type Index struct{ db *database.Client }

// New returns the index in db.
func New(db *database.Client) *Index { return &Index{db: db} }

// Blocks returns the blocks in which an account has messages or changes, from the end of the log backward.
func (x *Index) Blocks(ctx context.Context, c ownership.Cliente) ([]account.SearchBlock, error) {
	var first, last int64
	if err := x.db.QueryRow(ctx, sequenceRangeSQL, int64(c)).Scan(&first, &last); err != nil || last == 0 {
		return nil, x.db.WrapError(err)
	}
	first, last = first/account.SearchBlockSize, last/account.SearchBlockSize
	rows, err := x.db.Query(ctx, indexedBlocksSQL, int64(c))
	blocks, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (b account.SearchBlock, err error) {
		b.Indexed, err = true, row.Scan(&b.Number, &b.Oldest, &b.Newest, &b.Version)
		return b, err
	}, err).AsList()
	if err != nil {
		return nil, x.db.WrapError(err)
	}
	// Usually every block but the last is indexed.
	if n := len(blocks); int64(n) == last-first && (n == 0 || blocks[0].Number == last-1 && blocks[n-1].Number == first) {
		return slices.Insert(blocks, 0, account.SearchBlock{Number: last}), nil
	}
	rows, err = x.db.Query(ctx, occupiedBlocksSQL, int64(c), account.SearchBlockSize)
	all, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (b account.SearchBlock, err error) {
		err = row.Scan(&b.Number)
		if i, ok := slices.BinarySearchFunc(blocks, b, func(a, b account.SearchBlock) int { return cmp.Compare(b.Number, a.Number) }); ok {
			b = blocks[i]
		}
		return b, err
	}, err).AsList()
	return all, x.db.WrapError(err)
}

// ReadPostings calls each with one bucket's postings of those blocks that are indexed. They are valid only during that call.
func (x *Index) ReadPostings(
	ctx context.Context, c ownership.Cliente, bucket int64, blocks []int64, each func(block int64, postings []byte),
) error {
	rows, err := x.db.Query(ctx, postingsSQL, int64(c), bucket, blocks, slices.Min(blocks), slices.Max(blocks))
	if err != nil {
		return x.db.WrapError(err)
	}
	defer rows.Close()
	var block int64
	var postings sql.RawBytes
	for rows.Next() {
		if err := rows.Scan(&block, &postings); err != nil {
			return x.db.WrapError(err)
		}
		each(block, postings)
	}
	return x.db.WrapError(rows.Err())
}

// PutBlock stores the postings of a block, by bucket. messages has the distinct sequence numbers of the messages that they were made from.
// If one of those has been deleted meanwhile, PutBlock stores nothing, so that no trace of a deleted person's words is added.
func (x *Index) PutBlock(ctx context.Context, c ownership.Cliente, b account.SearchBlock, postings [][]byte, messages []int64) error {
	buckets := make([]int64, len(postings))
	for i := range buckets {
		buckets[i] = int64(i)
	}
	first := b.Number * account.SearchBlockSize
	return x.db.WrapError(x.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		var last, count int64
		if err := x.db.QueryRow(ctx, lastSequenceSQL, int64(c), first, first+account.SearchBlockSize-1).Scan(&last); err != nil || last == 0 {
			return err
		}
		if len(messages) > 0 {
			err := x.db.QueryRow(ctx, countSQL, int64(c), messages).Scan(&count)
			if err != nil || count < int64(len(messages)) {
				return err
			}
		}
		_, err := x.db.Exec(ctx, putBlockSQL, int64(c), b.Number, last, b.Oldest, b.Newest, buckets, postings, b.Version)
		return err
	}))
}
