package groupchat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/fair"
)

// fakeSource is a Source that responds after a second.
type fakeSource struct {
	sizes           map[string]int  // by JID
	truncatedInList map[string]bool // truncated in lists, even without members
	truncated       map[string]bool // truncated when queried together with other groups
	gone            map[string]bool // left since it was listed
	err             error           // returned by all queries

	mu       sync.Mutex // guards the fields below
	queries  []string
	inFlight int // member queries in flight
	peak     int
}

func newFakeSource(groups, members int) *fakeSource {
	src := &fakeSource{sizes: map[string]int{}, truncatedInList: map[string]bool{}, truncated: map[string]bool{}, gone: map[string]bool{}}
	for i := range groups {
		src.sizes[id(i)] = members
	}
	return src
}

func id(i int) string { return fmt.Sprintf("%d@g.us", 1000+i) }

func (src *fakeSource) respond(query string) error {
	src.mu.Lock()
	src.queries = append(src.queries, query)
	src.mu.Unlock()
	time.Sleep(time.Second)
	return src.err
}

func (src *fakeSource) List(context.Context) ([]Group, error) {
	err := src.respond("list")
	var groups []Group
	for id, size := range src.sizes {
		g := Group{info: account.Group{ID: id, Size: size, Subject: "listed"}, members: []member{}}
		if src.truncatedInList[id] {
			g = Group{info: account.Group{ID: id, Size: size}, detail: truncated}
		}
		groups = append(groups, g)
	}
	return groups, err
}

func (src *fakeSource) addInFlight(more int) {
	src.mu.Lock()
	defer src.mu.Unlock()
	src.inFlight += more
	src.peak = max(src.peak, src.inFlight)
}

func (src *fakeSource) Describe(_ context.Context, ids []string) ([]Group, error) {
	src.addInFlight(1)
	defer src.addInFlight(-1)
	members := 0
	for _, id := range ids {
		members += src.sizes[id]
	}
	err := src.respond(fmt.Sprintf("%d groups, %d members", len(ids), members))
	var groups []Group
	for _, id := range slices.Backward(ids) {
		switch {
		case src.gone[id]:
			groups = append(groups, Gone(id))
		case src.truncated[id] && len(ids) > 1:
			groups = append(groups, Group{info: account.Group{ID: id, Size: src.sizes[id]}, detail: truncated})
		default:
			groups = append(groups, Group{info: account.Group{ID: id, Size: src.sizes[id], Subject: "described"},
				members: make([]member, src.sizes[id])})
		}
	}
	return groups, err
}

func (src *fakeSource) takeQueries() string {
	src.mu.Lock()
	defer src.mu.Unlock()
	queries := strings.Join(src.queries, "; ")
	src.queries = nil
	return queries
}

func withLister(t *testing.T, src *fakeSource, test func(t *testing.T, l *Lister)) {
	t.Helper()
	bubble.Test(t, func(t *testing.T) {
		l := NewLister(src, fair.NewPool(2))
		defer l.Reset()
		test(t, l)
	})
}

// pages reads all pages, and checks that they have every group once, in order.
func pages(t *testing.T, l *Lister, src *fakeSource, c account.ListGroups) (sizes []int) {
	t.Helper()
	var got []string
	for {
		page, err := l.Page(t.Context(), &c)
		if err != nil {
			t.Fatal(err)
		}
		members := 0
		for _, g := range page {
			got = append(got, g.info.ID)
			if members += len(g.members); c.WithMembers && len(g.members) != g.info.Size || !c.WithMembers && g.members != nil {
				t.Errorf("%s has %d members of %d", g.info.ID, len(g.members), g.info.Size)
			}
			if g.info.Subject == "" {
				t.Errorf("%s has no subject", g.info.ID)
			}
		}
		if members > pageMembers && len(page) > 1 {
			t.Errorf("a page with %d members", members)
		}
		sizes = append(sizes, len(page))
		if c.Next == "" {
			break
		}
		c.After, c.Next = c.Next, ""
	}
	var want []string
	for id := range src.sizes {
		if !src.gone[id] {
			want = append(want, id)
		}
	}
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
	return sizes
}

// The list is fetched once, and members in batches of the size that official clients use.
func TestListsTakeFewQueries(t *testing.T) {
	src := newFakeSource(500, 500)
	withLister(t, src, func(t *testing.T, l *Lister) {
		pages(t, l, src, account.ListGroups{Limit: 50})
		if queries := src.takeQueries(); queries != "list" {
			t.Errorf("without members: %s", queries)
		}
		if sizes := pages(t, l, src, account.ListGroups{Limit: 50, WithMembers: true}); len(sizes) != 50 {
			t.Errorf("%d pages", len(sizes))
		}
		if queries := src.takeQueries(); queries != strings.Repeat("100 groups, 50000 members; ", 4)+"100 groups, 50000 members" {
			t.Errorf("with members: %s", queries)
		}
	})
}

// Truncated groups are queried again, and never returned without members.
func TestTruncatedGroupsAreQueriedAgain(t *testing.T) {
	src := newFakeSource(9, 3)
	src.truncatedInList[id(2)], src.gone[id(7)] = true, true
	src.truncated[id(4)], src.truncated[id(5)], src.truncated[id(8)] = true, true, true
	withLister(t, src, func(t *testing.T, l *Lister) {
		pages(t, l, src, account.ListGroups{Limit: 50})
		pages(t, l, src, account.ListGroups{Limit: 50, WithMembers: true})
	})
}

func TestLargeGroupGetsItsOwnPage(t *testing.T) {
	src := newFakeSource(4, 10)
	src.sizes[id(1)], src.sizes[id(2)] = 6000, 60_000
	withLister(t, src, func(t *testing.T, l *Lister) {
		if sizes := pages(t, l, src, account.ListGroups{Limit: 50, WithMembers: true}); !slices.Equal(sizes, []int{1, 1, 1, 1}) {
			t.Errorf("pages of %v groups", sizes)
		}
	})
}

// A list is cached for 5 minutes. A change invalidates it for new callers, while those who are paging continue with it.
func TestListsAreKeptUntilAChange(t *testing.T) {
	src := newFakeSource(4, 10)
	withLister(t, src, func(t *testing.T, l *Lister) {
		read := func(c account.ListGroups) account.ListGroups {
			t.Helper()
			if _, err := l.Page(t.Context(), &c); err != nil {
				t.Fatal(err)
			}
			return c
		}
		first := read(account.ListGroups{Limit: 2})
		read(account.ListGroups{Limit: 2})
		if queries := src.takeQueries(); queries != "list" {
			t.Errorf("two consecutive reads sent %s, want one list query", queries)
		}
		l.Changed()
		if next := read(account.ListGroups{Limit: 2, After: first.Next, Refresh: true}); src.takeQueries() != "" || next.AsOf != first.AsOf {
			t.Error("the next page came from a different list")
		}
		if again := read(account.ListGroups{Limit: 2}); src.takeQueries() != "list" || !again.AsOf.After(first.AsOf) {
			t.Error("a stale list was returned after a change")
		}
		if read(account.ListGroups{Limit: 2, Refresh: true}); src.takeQueries() != "list" {
			t.Error("Refresh sent no query")
		}
		time.Sleep(listTTL + time.Second)
		if read(account.ListGroups{Limit: 2, After: first.Next}); src.takeQueries() != "list" { // as after a failover
			t.Error("a cursor without a cached list sent no query")
		}
	})
}

// Concurrent callers share one query.
func TestCallersShareAList(t *testing.T) {
	src := newFakeSource(4, 10)
	withLister(t, src, func(t *testing.T, l *Lister) {
		var callers sync.WaitGroup
		for i := range 20 {
			callers.Go(func() {
				if _, err := l.Page(t.Context(), &account.ListGroups{Limit: 50, Refresh: i%2 == 0}); err != nil {
					t.Error(err)
				}
			})
		}
		callers.Wait()
		if queries := src.takeQueries(); queries != "list" {
			t.Error(queries)
		}
	})
}

// After a 429, no query is sent until WhatsApp's backoff is over.
func TestListerRespectsBackoff(t *testing.T) {
	src := newFakeSource(4, 10)
	withLister(t, src, func(t *testing.T, l *Lister) {
		expect := func(left time.Duration, queries string) {
			t.Helper()
			_, err := l.Page(t.Context(), &account.ListGroups{Limit: 50})
			refused := &account.RejectedError{}
			if err != nil && !errors.As(err, &refused) || refused.Backoff != left {
				t.Errorf("got %v, want a backoff of %v", err, left)
			}
			if got := src.takeQueries(); got != queries {
				t.Errorf("got queries %q, want %q", got, queries)
			}
		}
		src.err = &account.RejectedError{Code: 429, Backoff: 30 * time.Second}
		expect(30*time.Second, "list")
		src.err = nil
		time.Sleep(10 * time.Second)
		expect(20*time.Second, "")
		time.Sleep(20 * time.Second)
		expect(0, "list")
	})
}

// A node reads two large responses at a time, across all accounts. Small ones don't wait for them.
func TestLargeQueriesAreLimitedPerNode(t *testing.T) {
	for members, want := range map[int]int{6000: 2, 10: 6} {
		src := newFakeSource(2, members)
		bubble.Test(t, func(t *testing.T) {
			slots := fair.NewPool(2)
			var callers sync.WaitGroup
			for range 6 {
				callers.Go(func() {
					l := NewLister(src, slots)
					defer l.Reset()
					if _, err := l.Page(t.Context(), &account.ListGroups{Limit: 50, WithMembers: true}); err != nil {
						t.Error(err)
					}
				})
			}
			callers.Wait()
			if src.peak != want {
				t.Errorf("%d members: got %d concurrent queries", 2*members, src.peak)
			}
		})
	}
}

func TestPageTimesOutWaitingForASlot(t *testing.T) {
	src := newFakeSource(2, 6000)
	bubble.Test(t, func(t *testing.T) {
		full := fair.NewPool(1)
		full.TryAcquire(fair.Holder{}, 1)
		l := NewLister(src, full)
		defer l.Reset()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		_, err := l.Page(ctx, &account.ListGroups{Limit: 50, WithMembers: true})
		if !errors.Is(err, account.ErrNoResponse) || src.takeQueries() != "list" {
			t.Error(err)
		}
	})
}

// WhatsApp truncates the list at 500 groups for some accounts, so a list of that size isn't reported as complete.
func TestFiveHundredGroupsMayNotBeAll(t *testing.T) {
	for n, complete := range map[int]bool{499: true, 500: false, 501: true} {
		src := newFakeSource(n, 1)
		withLister(t, src, func(t *testing.T, l *Lister) {
			c := account.ListGroups{Limit: 1}
			if _, err := l.Page(t.Context(), &c); err != nil || c.Complete != complete {
				t.Errorf("%d groups: %v, %v", n, c.Complete, err)
			}
		})
	}
}
