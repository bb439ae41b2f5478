package search

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Config holds the dependencies of an Index.
type Config struct {
	Store    Store
	Messages Messages
	// CatchUp reports whether the index of messages has all events of an account that were stored before the call.
	CatchUp func(ctx context.Context, c ownership.Cliente) (complete bool, err error)
	Log     *slog.Logger
}

// Index searches the messages of all accounts, and indexes them in the background. It is safe for concurrent use.
type Index struct {
	store    Store
	messages Messages
	catchUp  func(ctx context.Context, c ownership.Cliente) (bool, error)
	log      *slog.Logger
	limits   limits
	queue    *queue
}

// New returns an Index. The caller must call Run.
func New(cfg Config) *Index {
	return &Index{store: cfg.Store, messages: cfg.Messages, catchUp: cfg.CatchUp, log: cfg.Log, limits: defaultLimits, queue: newQueue()}
}

const (
	// turnBlocks is how many blocks of one account are indexed before the next account has its turn.
	turnBlocks = 8
	// turnTimeout ends a turn while the database doesn't respond.
	turnTimeout = 30 * time.Second
	// pauseFactor is how many times as long as a turn the pause after it is, which leaves most of a CPU and of the database to others.
	pauseFactor = 3

	// Once a block has reached one of these limits, its remaining messages aren't read, and every search checks them instead. That bounds
	// the time to index a block of very long texts, and the size of its rows. An ordinary block has 200 KB of messages and 5,000 postings.
	maxBlockBytes    = 2 << 20
	maxBlockPostings = 128 << 10
	// indexBatch is how many messages are loaded at a time. It is small so that few are loaded in vain.
	indexBatch = 128
)

// Run indexes the complete blocks of the accounts that were passed to Notify, until ctx ends. It does nothing otherwise, so an idle account
// costs nothing. An account whose turn fails, or that a stopping node forgets, is queued again by its next block or search.
func (x *Index) Run(ctx context.Context) {
	failures := rate.Sometimes{Interval: time.Minute}
	for {
		c, ok := x.queue.take(ctx)
		if !ok {
			return
		}
		start := time.Now()
		more, err := x.Update(ctx, c)
		if err != nil && ctx.Err() == nil {
			failures.Do(func() { x.log.Warn("indexing messages for search failed", "cliente", c, "err", err) })
		}
		if more {
			x.Notify(c)
		}
		select {
		case <-time.After(pauseFactor * time.Since(start)):
		case <-ctx.Done():
			return
		}
	}
}

// Notify tells Run that an account may have blocks to index. It doesn't block.
func (x *Index) Notify(c ownership.Cliente) { x.queue.add(c, false) }

// Update indexes the newest few of an account's complete blocks that have no current rows, and reports whether more remain. It does
// nothing while the index of messages is incomplete.
func (x *Index) Update(ctx context.Context, c ownership.Cliente) (more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	blocks, err := x.store.Blocks(ctx, c)
	if blocks = unindexed(blocks); err != nil || len(blocks) == 0 {
		return false, err
	}
	// Events commit in order, so all events of these blocks were stored before this call.
	if complete, err := x.catchUp(ctx, c); err != nil || !complete {
		return false, err
	}
	for _, b := range blocks[:min(len(blocks), turnBlocks)] {
		if err := x.indexBlock(ctx, c, b); err != nil {
			return false, err
		}
	}
	return len(blocks) > turnBlocks, nil
}

func (x *Index) indexBlock(ctx context.Context, c ownership.Cliente, b account.SearchBlock) error {
	all := allOffsets()
	candidates, err := x.store.Candidates(ctx, c, all.appendSequences(nil, b.Number))
	if err != nil {
		return err
	}
	// Any one event of the block is enough to lead to a message, however often it was edited.
	events := make(map[int64]int64, len(candidates)) // by the message's sequence number
	for i, m := range candidates {
		if events[m.Sequence] = m.Event; i == 0 {
			b.Oldest, b.Newest = m.Position, m.Position
		}
		b.Oldest, b.Newest = min(b.Oldest, m.Position), max(b.Newest, m.Position)
	}
	sequences := slices.Sorted(maps.Keys(events))

	var p postings
	terms := make(map[termHash]bool)
	unread, size := sequences, 0
	isFull := func() bool { return size >= maxBlockBytes || p.count+len(terms) >= maxBlockPostings }
	addTerm := func(term string) {
		if !isFull() {
			terms[hashTerm(term)] = true
		}
	}

	for len(unread) > 0 && !isFull() {
		list, covered, err := x.messages.Load(ctx, c, unread[:min(len(unread), indexBatch)])
		if err != nil {
			return err
		}
		unread = unread[covered:]
		for i := range list {
			m := &list[i]
			if isFull() {
				p.addUnread(events[m.Sequence])
				continue
			}

			addTerm(m.Chat)
			for _, text := range m.Texts() {
				eachTerm(text, addTerm)
			}

			if isFull() { // some of the terms may be missing
				p.addUnread(events[m.Sequence])
				continue
			}
			p.add(events[m.Sequence], terms)
			size += m.Size
			clear(terms)
		}
	}
	for _, sequence := range unread {
		p.addUnread(events[sequence])
	}

	b.Version = account.SearchVersion
	return x.store.PutBlock(ctx, c, b, p.encode(), sequences)
}
