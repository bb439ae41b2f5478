package search

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// Store holds the index of all accounts.
type Store interface {
	// Blocks returns the blocks in which an account has messages or changes, from the end of the log backward.
	Blocks(ctx context.Context, c ownership.Cliente) ([]account.SearchBlock, error)
	// ReadPostings calls each with one bucket's postings of those blocks that are indexed. They are valid only during that call.
	ReadPostings(ctx context.Context, c ownership.Cliente, bucket int64, blocks []int64, each func(block int64, postings []byte)) error
	// Candidates returns the messages at the given sequence numbers, and those that edits there refer to.
	Candidates(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.SearchCandidate, error)
	// PutBlock stores the postings of a block, by bucket, unless one of the messages that they were made from has been deleted.
	PutBlock(ctx context.Context, c ownership.Cliente, b account.SearchBlock, postings [][]byte, messages []int64) error
}

// Messages loads messages with their current texts. chats.Reader implements it.
type Messages interface {
	// Load returns the messages at these sequence numbers that still exist, in order. It may stop early if they are large; covered is how
	// many of the numbers it has dealt with, and at least 1.
	Load(ctx context.Context, c ownership.Cliente, sequences []int64) (list []chats.Message, covered int, err error)
	// AddDisplayTexts completes the JSON of messages that Load has returned.
	AddDisplayTexts(ctx context.Context, c ownership.Cliente, messages []chats.Message) error
}

// Query says which messages to find. Its zero value, with a limit, finds all.
type Query struct {
	Phrases      Phrases
	Prefix       bool      // a word of four letters or more also matches the words that start with it
	Chats        []string  // the keys of the chats, as chats.Reader.Addresses returns them; nil for any chat
	Since, Until time.Time // Until is exclusive; the zero time is no limit
	Cursor       string
	Limit        int
}

// Page is a part of the result of a search.
type Page struct {
	Messages []json.RawMessage // newest first; never nil
	Next     string            // the cursor of the next page, or "" at the end
	Indexing bool              // older messages were left out, because they aren't indexed yet
}

// limits bounds the work of one request.
type limits struct {
	direct   int // blocks without rows, whose messages are all checked
	checked  int // messages
	bytes    int // total size of the checked messages and their changes
	postings int // total size of the postings, in bytes
}

// defaultLimits keep a request below a second of CPU. A word has about 3 MB of postings in an ordinary log of a million events.
var defaultLimits = limits{direct: 16, checked: 10_000, bytes: 8 << 20, postings: 32 << 20}

// Search returns the next page of the messages that match a query, or chats.ErrCursor. A page is short or even empty if the request reaches
// a limit on its work first. Search doesn't see events that the index of messages lacks.
func (x *Index) Search(ctx context.Context, c ownership.Cliente, q Query) (Page, error) {
	before, err := chats.ParseCursor(q.Cursor)
	if err != nil {
		return Page{}, err
	}
	if until := (account.Place{Position: q.Until.UnixMicro()}); !q.Until.IsZero() && until.Compare(before) < 0 {
		before = until
	}
	blocks, err := x.store.Blocks(ctx, c)
	if err != nil {
		return Page{}, err
	}
	if len(unindexed(blocks)) > 0 {
		x.queue.add(c, true)
	}
	s := &scan{Index: x, cliente: c, query: q, since: math.MinInt64, before: before, left: x.limits}
	s.matcher = newMatcher(q.Phrases, q.Prefix)
	if !q.Since.IsZero() {
		s.since = q.Since.UnixMicro()
	}
	page := Page{Messages: []json.RawMessage{}, Indexing: !s.selectBlocks(blocks)}
	ended, err := s.run(ctx)
	if err != nil {
		return Page{}, err
	}
	if len(s.found) > q.Limit {
		s.found, s.before = s.found[:q.Limit], s.found[q.Limit-1].Place
	}
	if !ended {
		page.Next = chats.FormatCursor(s.before)
	}

	if err := x.messages.AddDisplayTexts(ctx, c, s.found); err != nil {
		return Page{}, err
	}
	for _, m := range s.found {
		page.Messages = append(page.Messages, m.JSON)
	}
	return page, nil
}

// unindexed returns the complete blocks that have no rows, or those of a lower version. The last block of a log may still grow.
func unindexed(blocks []account.SearchBlock) []account.SearchBlock {
	isCurrent := func(b account.SearchBlock) bool { return b.Version >= account.SearchVersion }
	return slices.DeleteFunc(slices.Clone(blocks[min(1, len(blocks)):]), isCurrent)
}

// hasAllTerms reports whether a block's postings lead to every match. An erasure negates the version, but leaves the postings usable.
func hasAllTerms(b account.SearchBlock) bool {
	return max(b.Version, -b.Version) >= account.SearchVersion
}
