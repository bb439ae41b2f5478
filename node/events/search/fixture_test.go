package search

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
)

// fakeLog is the log and the index of one account. It implements Store and Messages.
type fakeLog struct {
	mu         sync.Mutex // guards all fields while Index.Run is running
	last       int64
	messages   map[int64]*chats.Message
	edits      map[int64]int64 // the sequence number of the target, by that of the edit
	blocks     map[int64]storedBlock
	incomplete bool // what CatchUp denies
	loaded     int  // messages
}

type storedBlock struct {
	account.SearchBlock
	postings [][]byte
}

func newFixture() (*Index, *fakeLog) {
	l := &fakeLog{messages: map[int64]*chats.Message{}, edits: map[int64]int64{}, blocks: map[int64]storedBlock{}}
	catchUp := func(context.Context, ownership.Cliente) (bool, error) { return !l.incomplete, nil }
	return New(Config{Store: l, Messages: l, CatchUp: catchUp, Log: slog.New(slog.DiscardHandler)}), l
}

// add appends a message, after a gap of other events. Its JSON is its sequence number.
func (l *fakeLog) add(gap, position int64, chat, text string) *chats.Message {
	l.last += gap + 1
	m := &chats.Message{
		Place: account.Place{Position: position, Sequence: l.last}, Chat: chat, Text: text, Size: len(text),
		JSON: json.RawMessage(strconv.FormatInt(l.last, 10)),
	}
	l.messages[l.last] = m
	return m
}

func (l *fakeLog) edit(m *chats.Message, text string) {
	l.last++
	l.edits[l.last], m.Text = m.Sequence, text
}

func (l *fakeLog) Blocks(context.Context, ownership.Cliente) (list []account.SearchBlock, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	occupied := make(map[int64]bool)
	for _, sequence := range slices.AppendSeq(slices.Collect(maps.Keys(l.messages)), maps.Keys(l.edits)) {
		occupied[sequence/account.SearchBlockSize] = true
	}
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(occupied))) {
		list = append(list, cmp.Or(l.blocks[n].SearchBlock, account.SearchBlock{Number: n}))
	}
	return list, nil
}

func (l *fakeLog) ReadPostings(_ context.Context, _ ownership.Cliente, bucket int64, blocks []int64, each func(int64, []byte)) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, n := range blocks {
		if b, ok := l.blocks[n]; ok {
			each(n, b.postings[bucket])
		}
	}
	return nil
}

func (l *fakeLog) Candidates(_ context.Context, _ ownership.Cliente, sequences []int64) (list []account.SearchCandidate, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, sequence := range sequences {
		if m := l.messages[cmp.Or(l.edits[sequence], sequence)]; m != nil {
			list = append(list, account.SearchCandidate{Place: m.Place, Event: sequence, Chat: m.Chat})
		}
	}
	return list, nil
}

func (l *fakeLog) PutBlock(_ context.Context, _ ownership.Cliente, b account.SearchBlock, postings [][]byte, _ []int64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	b.Indexed = true
	l.blocks[b.Number] = storedBlock{b, postings}
	return nil
}

func (*fakeLog) AddDisplayTexts(context.Context, ownership.Cliente, []chats.Message) error {
	return nil
}

// Load stops after a megabyte.
func (l *fakeLog) Load(_ context.Context, _ ownership.Cliente, sequences []int64) (list []chats.Message, covered int, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for size := 0; covered < len(sequences) && size < 1<<20; covered++ {
		if m := l.messages[sequences[covered]]; m != nil {
			list, size = append(list, *m), size+m.Size
		}
	}
	l.loaded += len(list)
	return list, covered, nil
}

// indexAll indexes every complete block.
func indexAll(t *testing.T, x *Index) {
	t.Helper()
	for more := true; more; {
		var err error
		if more, err = x.Update(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
	}
}

func queryFor(t *testing.T, text string, limit int) Query {
	t.Helper()
	phrases, err := ParsePhrases(text)
	if err != nil {
		t.Fatal(err)
	}
	return Query{Phrases: phrases, Limit: limit}
}

// readAll follows the cursors of a search, and returns the sequence numbers of each page.
func readAll(t *testing.T, x *Index, q Query) (pages [][]int64) {
	t.Helper()
	for {
		page, err := x.Search(t.Context(), 1, q)
		if err != nil || page.Indexing || len(page.Messages) > q.Limit || page.Next != "" && page.Next == q.Cursor {
			t.Fatalf("%+v: got %+v, %v", q, page, err)
		}
		var sequences []int64
		for _, m := range page.Messages {
			n, _ := strconv.ParseInt(string(m), 10, 64)
			sequences = append(sequences, n)
		}
		if pages, q.Cursor = append(pages, sequences), page.Next; page.Next == "" {
			return pages
		}
	}
}
