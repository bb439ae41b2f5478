package search

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/lib/testwait"
)

// randomLog fills a log with live and imported messages, edits and deletions, and indexes it at random moments. Many positions are equal.
func randomLog(t *testing.T, r *rand.Rand, x *Index, l *fakeLog) {
	text := func() string { return fmt.Sprint(randomWord(r), " ", randomWord(r), " ", randomWord(r)) }
	var all []*chats.Message
	for i := range int64(400) {
		position := 1000 + i/3
		if i/50%3 == 1 {
			position = 1 + r.Int64N(position)
		}
		all = append(all, l.add(r.Int64N(40), position, fmt.Sprint(r.IntN(4), "@lid"), text()))
		switch m := all[r.IntN(len(all))]; r.IntN(40) {
		case 0, 1, 2, 3, 4:
			l.edit(m, text())
		case 5:
			m.Text = "" // deleted for everyone
		case 6:
			delete(l.messages, m.Sequence)
		case 7:
			indexAll(t, x)
		}
	}
	delete(l.blocks, r.Int64N(10))
}

// randomWord returns one of 26 words. The first ones are common, and the last ones rare.
func randomWord(r *rand.Rand) string { return "w" + string(rune('a'+r.IntN(1+r.IntN(26)))) }

// bruteForce returns the matches of a query by looking at every message.
func bruteForce(l *fakeLog, words []string, q Query) (list []int64) {
	for _, m := range slices.SortedFunc(maps.Values(l.messages), func(a, b *chats.Message) int { return b.Compare(a.Place) }) {
		at := time.UnixMicro(m.Position)
		lacks := func(word string) bool { return !slices.Contains(strings.Fields(m.Text), word) }
		if !slices.ContainsFunc(words, lacks) && (q.Chats == nil || slices.Contains(q.Chats, m.Chat)) &&
			!at.Before(q.Since) && (q.Until.IsZero() || at.Before(q.Until)) {
			list = append(list, m.Sequence)
		}
	}
	return list
}

func TestPagesHaveExactlyWhatBruteForceFinds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 0))
		x, l := newFixture()
		randomLog(t, r, x, l)
		for range 30 {
			var words []string
			for range r.IntN(3) {
				words = append(words, randomWord(r))
			}
			q := queryFor(t, strings.Join(words, " "), 1+r.IntN(60))
			if r.IntN(3) == 0 {
				q.Chats = []string{"1@lid", "2@lid"}[r.IntN(2):]
			}
			if r.IntN(3) == 0 {
				q.Since = time.UnixMicro(900 + r.Int64N(200))
			}
			if r.IntN(3) == 0 {
				q.Until = time.UnixMicro(950 + r.Int64N(200))
			}
			x.limits = defaultLimits
			if r.IntN(2) == 0 {
				x.limits.checked, x.limits.bytes, x.limits.postings = 5+r.IntN(60), 50+r.IntN(1000), 1+r.IntN(300)
			}
			pages := readAll(t, x, q)
			if got, want := slices.Concat(pages...), bruteForce(l, words, q); !slices.Equal(got, want) {
				t.Fatalf("seed %d, %+v, %+v:\n got %d\nwant %d", seed, q, x.limits, got, want)
			}
			for i, page := range pages {
				if x.limits == defaultLimits && (i < len(pages)-1 && len(page) < q.Limit || i > 0 && len(page) == 0) {
					t.Fatalf("seed %d, %+v: page %d of %d has %d messages", seed, q, i+1, len(pages), len(page))
				}
			}
		}
	}
}

func TestARareWordLoadsOnlyItsMessagesAndTheLastBlock(t *testing.T) {
	t.Parallel()
	x, l := newFixture()
	rare := l.add(0, 1, "1@lid", "here it is")
	rare.Filename = "factura_0042.pdf"
	for i := range int64(10 * account.SearchBlockSize) {
		l.add(0, 2+i, "2@lid", fmt.Sprint("factura ", 1000+i))
	}
	indexAll(t, x)
	inChat := queryFor(t, "factura", 50)
	inChat.Chats = []string{"1@lid"}
	for _, q := range []Query{queryFor(t, "factura_0042.pdf", 50), inChat} {
		l.loaded = 0
		if pages := readAll(t, x, q); len(pages) != 1 || !slices.Equal(pages[0], []int64{rare.Sequence}) || l.loaded > 3 {
			t.Errorf("%+v: got %d after loading %d messages", q, pages, l.loaded)
		}
	}
}

func TestLongTextsAreFoundWithBoundedWork(t *testing.T) {
	t.Parallel()
	x, l := newFixture()
	var many strings.Builder
	for i := 0; many.Len() < 64<<10; i++ {
		fmt.Fprint(&many, i, " ")
	}
	for i := range int64(60) {
		l.add(0, 1+i, "1@lid", many.String())
	}
	l.messages[30].Text += "needle"
	l.add(account.SearchBlockSize, 100, "1@lid", "end")
	indexAll(t, x)
	if size := len(slices.Concat(l.blocks[0].postings...)); size > 600<<10 || l.loaded > 20 {
		t.Errorf("the block has %d bytes of postings, from %d messages", size, l.loaded)
	}
	x.limits.bytes = 1 << 20
	if pages := readAll(t, x, queryFor(t, "needle", 50)); len(pages) < 3 || !slices.Equal(slices.Concat(pages...), []int64{30}) {
		t.Errorf("got the pages %d, want several with message 30 among them", pages)
	}
}

func TestASearchReportsAndQueuesBlocksThatAreNotIndexed(t *testing.T) {
	t.Parallel()
	x, l := newFixture()
	const count = 30
	for i := range int64(count) {
		l.add(account.SearchBlockSize, 1+i, "1@lid", "hello")
	}
	q := queryFor(t, "hello", 50)
	if page, err := x.Search(t.Context(), 1, q); err != nil || !page.Indexing || len(page.Messages) != defaultLimits.direct {
		t.Fatalf("got %+v, %v", page, err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { x.Run(ctx) })
	defer running.Wait()
	defer stop()
	testwait.Eventually(t, "all complete blocks are indexed", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.blocks) == count-1
	})
	if pages := readAll(t, x, q); len(pages[0]) != count {
		t.Errorf("got %d", pages)
	}
}

func TestNoBlockIsIndexedBeforeItsMessagesAre(t *testing.T) {
	t.Parallel()
	x, l := newFixture()
	l.add(0, 1, "1@lid", "hello")
	l.add(account.SearchBlockSize, 2, "1@lid", "hello")
	l.incomplete = true
	if indexAll(t, x); len(l.blocks) != 0 {
		t.Errorf("%d blocks are indexed", len(l.blocks))
	}
}

func TestOnlyAMessageThatStartsABlockQueuesItsAccount(t *testing.T) {
	t.Parallel()
	x, _ := newFixture()
	w := x.Watch(7)
	for _, c := range []struct {
		event    string
		sequence int64
		want     bool
	}{
		{account.EventMessage, 511, false}, {account.EventStatus, 512, false}, {account.EventSent, 513, true},
		{account.EventMessage, 514, false}, {account.EventMessage, 1030, true},
	} {
		w.Publish(account.Event{Name: c.event, Sequence: c.sequence})
		if _, got := x.queue.pop(); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestASearchedAccountIsIndexedFirst(t *testing.T) {
	t.Parallel()
	q := newQueue()
	q.add(1, false)
	q.add(2, false)
	q.add(1, false)
	q.add(2, true)
	var got []int64
	for c, ok := q.pop(); ok; c, ok = q.pop() {
		got = append(got, int64(c))
	}
	if !slices.Equal(got, []int64{2, 1}) {
		t.Errorf("got the accounts %d", got)
	}
}
