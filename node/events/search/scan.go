package search

import (
	"cmp"
	"context"
	"math"
	"slices"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// scan is the state of one request. Blocks may overlap in time, because of imported history and edits. So they are opened in the order of
// their newest message, and a candidate is checked only once no remaining block can have a newer one.
type scan struct {
	*Index
	cliente ownership.Cliente
	query   Query
	matcher matcher
	since   int64 // the lowest position
	left    limits

	before   account.Place   // all messages from here on have been dealt with
	blocks   []block         // those that aren't opened yet, in order
	narrowed int             // how many of them have had their postings read
	pending  []account.Place // candidates that aren't checked yet, newest first
	found    []chats.Message

	// These batches start small and grow, so that a common word takes little work, and a rare one few queries.
	narrowBatch, checkBatch int
}

// block is a block with the offsets at which a match may be.
type block struct {
	account.SearchBlock
	offsets offsets
}

// Sizes of the batches.
const (
	firstNarrowBatch, maxNarrowBatch = 8, 256 // blocks
	maxCheckBatch                    = 512    // messages
)

// selectBlocks chooses the blocks that may have a match. It reports false if it had to omit some that aren't indexed.
func (s *scan) selectBlocks(all []account.SearchBlock) (complete bool) {
	complete = true
	for _, b := range all {
		switch {
		case b.Indexed && (b.Oldest > s.before.Position || b.Newest < s.since):
			continue
		case b.Indexed:
		case s.left.direct == 0:
			complete = false
			continue
		default:
			s.left.direct--
			s.narrowed++ // it sorts first, and has no postings
			b.Newest = math.MaxInt64
		}
		s.blocks = append(s.blocks, block{b, allOffsets()})
	}
	slices.SortStableFunc(s.blocks, func(a, b block) int { return cmp.Compare(b.Newest, a.Newest) })
	return complete
}

// run finds one message more than the page holds, which shows that another page follows. It reports whether no candidate is left.
func (s *scan) run(ctx context.Context) (ended bool, err error) {
	s.narrowBatch, s.checkBatch = firstNarrowBatch, s.query.Limit+1
	for start := s.before; err == nil && len(s.found) <= s.query.Limit; {
		ready := len(s.pending)
		if len(s.blocks) > 0 {
			newest := s.blocks[0].Newest
			if i := slices.IndexFunc(s.pending, func(p account.Place) bool { return p.Position <= newest }); i >= 0 {
				ready = i
			}
			if ready == 0 && newest < s.before.Position {
				s.before = account.Place{Position: newest, Sequence: math.MaxInt64}
			}
		}
		switch {
		case s.before != start && min(s.left.checked, s.left.bytes, s.left.postings) <= 0: // every request must advance the cursor
			return false, nil
		case ready > 0:
			err = s.check(ctx, min(ready, s.checkBatch, s.left.checked))
		case len(s.blocks) == 0:
			return true, nil
		case s.narrowed == 0:
			err = s.narrow(ctx)
		default:
			err = s.open(ctx)
		}
	}
	return false, err
}

// narrow reads the postings of the next blocks, and removes the offsets that lack one of the query's terms or its chat.
func (s *scan) narrow(ctx context.Context) error {
	next := s.blocks[:min(len(s.blocks), s.narrowBatch)]
	s.narrowed, s.narrowBatch = len(next), min(8*s.narrowBatch, maxNarrowBatch)

	var all, current []*block
	for i := range next {
		all = append(all, &next[i])
		if hasAllTerms(next[i].SearchBlock) {
			current = append(current, &next[i])
		}
	}

	for _, terms := range s.matcher.lookups() {
		if err := s.requireAny(ctx, current, terms...); err != nil {
			return err
		}
	}
	return s.requireAny(ctx, all, s.query.Chats...)
}

// requireAny removes the offsets that have none of the terms. It leaves a block alone if its rows have just been deleted.
func (s *scan) requireAny(ctx context.Context, blocks []*block, terms ...string) error {
	var numbers []int64
	for i := range blocks {
		if blocks[i].offsets != (offsets{}) {
			numbers = append(numbers, blocks[i].Number)
		}
	}
	if len(numbers) == 0 {
		return nil
	}
	type matches struct {
		offsets
		rows int
	}
	byBlock := make(map[int64]matches, len(numbers))
	for _, term := range terms {
		h := hashTerm(term)
		err := s.store.ReadPostings(ctx, s.cliente, h.bucket, numbers, func(block int64, row []byte) {
			m := byBlock[block]
			m.addMatches(row, h)
			m.rows++
			byBlock[block] = m
			s.left.postings -= len(row)
		})
		if err != nil {
			return err
		}
	}
	for i := range blocks {
		if m, ok := byBlock[blocks[i].Number]; ok && m.rows == len(terms) {
			blocks[i].offsets.intersect(&m.offsets)
		}
	}
	return nil
}

// open adds the candidates of the next blocks to the pending ones.
func (s *scan) open(ctx context.Context) error {
	var sequences []int64
	for ; s.narrowed > 0 && len(sequences) < account.SearchBlockSize; s.narrowed, s.blocks = s.narrowed-1, s.blocks[1:] {
		sequences = s.blocks[0].offsets.appendSequences(sequences, s.blocks[0].Number)
	}
	candidates, err := s.store.Candidates(ctx, s.cliente, sequences)
	for _, m := range candidates {
		if m.Position >= s.since && m.Compare(s.before) < 0 && (s.query.Chats == nil || slices.Contains(s.query.Chats, m.Chat)) {
			s.pending = append(s.pending, m.Place)
		}
	}
	slices.SortFunc(s.pending, func(a, b account.Place) int { return b.Compare(a) })
	s.pending = slices.Compact(s.pending)
	// The request ends before it would reach the others. One more than it can check stays, so that run doesn't move the cursor past them.
	s.pending = s.pending[:min(len(s.pending), s.left.checked+1)]
	return err
}

// check compares up to n of the newest candidates with the query.
func (s *scan) check(ctx context.Context, n int) error {
	sequences := make([]int64, n)
	for i := range sequences {
		sequences[i] = s.pending[i].Sequence
	}
	list, covered, err := s.messages.Load(ctx, s.cliente, sequences)
	if err != nil {
		return err
	}
	for i := range list {
		m := &list[i]
		if s.left.bytes -= m.Size; len(s.found) <= s.query.Limit && s.matcher.match(m.Texts()) {
			s.found = append(s.found, *m)
		}
	}
	s.before, s.pending = s.pending[covered-1], s.pending[covered:]
	s.left.checked -= covered
	s.checkBatch = min(4*s.checkBatch, maxCheckBatch)
	return nil
}
