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
)

// wire is a Line to a WhatsApp that answers after a second.
type wire struct {
	sizes     map[string]int  // by JID
	untold    map[string]bool // truncated in lists, even without members
	truncated map[string]bool // truncated among others
	gone      map[string]bool // since it was listed
	refuse    error           // of all queries

	mu      sync.Mutex // guards what follows
	queries []string
	busy    int // queries for members that are under way
	most    int
}

func newWire(groups, members int) *wire {
	w := &wire{sizes: map[string]int{}, untold: map[string]bool{}, truncated: map[string]bool{}, gone: map[string]bool{}}
	for i := range groups {
		w.sizes[id(i)] = members
	}
	return w
}

func id(i int) string { return fmt.Sprintf("%d@g.us", 1000+i) }

func (w *wire) answer(query string) error {
	w.mu.Lock()
	w.queries = append(w.queries, query)
	w.mu.Unlock()
	time.Sleep(time.Second)
	return w.refuse
}

func (w *wire) List(context.Context) ([]Group, error) {
	err := w.answer("list")
	var groups []Group
	for id, size := range w.sizes {
		g := Group{about: account.Group{ID: id, Size: size, Subject: "listed"}, members: []person{}}
		if w.untold[id] {
			g = Group{about: account.Group{ID: id, Size: size}, extent: truncated}
		}
		groups = append(groups, g)
	}
	return groups, err
}

func (w *wire) describing(more int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.busy += more
	w.most = max(w.most, w.busy)
}

func (w *wire) Describe(_ context.Context, ids []string) ([]Group, error) {
	w.describing(1)
	defer w.describing(-1)
	members := 0
	for _, id := range ids {
		members += w.sizes[id]
	}
	err := w.answer(fmt.Sprintf("%d groups, %d members", len(ids), members))
	var groups []Group
	for _, id := range slices.Backward(ids) {
		switch {
		case w.gone[id]:
			groups = append(groups, Gone(id))
		case w.truncated[id] && len(ids) > 1:
			groups = append(groups, Group{about: account.Group{ID: id, Size: w.sizes[id]}, extent: truncated})
		default:
			groups = append(groups, Group{about: account.Group{ID: id, Size: w.sizes[id], Subject: "described"},
				members: make([]person, w.sizes[id])})
		}
	}
	return groups, err
}

func (w *wire) asked() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	asked := strings.Join(w.queries, "; ")
	w.queries = nil
	return asked
}

func lister(t *testing.T, w *wire, test func(t *testing.T, l *Lister)) {
	t.Helper()
	bubble.Test(t, func(t *testing.T) {
		l := NewLister(w, make(chan struct{}, 2))
		defer l.Reset()
		test(t, l)
	})
}

// pages reads all pages, and checks that they have every group once, in order.
func pages(t *testing.T, l *Lister, w *wire, c account.ListGroups) (sizes []int) {
	t.Helper()
	var got []string
	for {
		page, err := l.Page(t.Context(), &c)
		if err != nil {
			t.Fatal(err)
		}
		members := 0
		for _, g := range page {
			got = append(got, g.about.ID)
			if members += len(g.members); c.WithMembers && len(g.members) != g.about.Size || !c.WithMembers && g.members != nil {
				t.Errorf("%s has %d members of %d", g.about.ID, len(g.members), g.about.Size)
			}
			if g.about.Subject == "" {
				t.Errorf("%s has no subject", g.about.ID)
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
	for id := range w.sizes {
		if !w.gone[id] {
			want = append(want, id)
		}
	}
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
	return sizes
}

// WhatsApp is asked for all groups once, and for as many members at once as official clients ask for.
func TestListsTakeFewQueries(t *testing.T) {
	w := newWire(500, 500)
	lister(t, w, func(t *testing.T, l *Lister) {
		pages(t, l, w, account.ListGroups{Limit: 50})
		if asked := w.asked(); asked != "list" {
			t.Errorf("without members: %s", asked)
		}
		if sizes := pages(t, l, w, account.ListGroups{Limit: 50, WithMembers: true}); len(sizes) != 50 {
			t.Errorf("%d pages", len(sizes))
		}
		if asked := w.asked(); asked != strings.Repeat("100 groups, 50000 members; ", 4)+"100 groups, 50000 members" {
			t.Errorf("with members: %s", asked)
		}
	})
}

// Groups of which an answer has nothing but the size are asked for again, and never shown without members.
func TestTruncatedGroupsAreAskedForAgain(t *testing.T) {
	w := newWire(9, 3)
	w.untold[id(2)], w.truncated[id(4)], w.truncated[id(5)], w.truncated[id(8)], w.gone[id(7)] = true, true, true, true, true
	lister(t, w, func(t *testing.T, l *Lister) {
		pages(t, l, w, account.ListGroups{Limit: 50})
		pages(t, l, w, account.ListGroups{Limit: 50, WithMembers: true})
	})
}

// A group with more members than a page or a query may have stands alone.
func TestLargeGroups(t *testing.T) {
	w := newWire(4, 10)
	w.sizes[id(1)], w.sizes[id(2)] = 6000, 60_000
	lister(t, w, func(t *testing.T, l *Lister) {
		if sizes := pages(t, l, w, account.ListGroups{Limit: 50, WithMembers: true}); !slices.Equal(sizes, []int{1, 1, 1, 1}) {
			t.Errorf("pages of %v groups", sizes)
		}
	})
}

// A list is kept for 5 minutes. A change ends that for new callers, and those who are paging go on with what they have.
func TestListsAreKeptUntilAChange(t *testing.T) {
	w := newWire(4, 10)
	lister(t, w, func(t *testing.T, l *Lister) {
		read := func(c account.ListGroups) account.ListGroups {
			t.Helper()
			if _, err := l.Page(t.Context(), &c); err != nil {
				t.Fatal(err)
			}
			return c
		}
		first := read(account.ListGroups{Limit: 2})
		read(account.ListGroups{Limit: 2})
		if asked := w.asked(); asked != "list" {
			t.Errorf("at once: %s", asked)
		}
		l.Changed()
		if next := read(account.ListGroups{Limit: 2, After: first.Next, Refresh: true}); w.asked() != "" || next.AsOf != first.AsOf {
			t.Error("the next page is one of another list")
		}
		if again := read(account.ListGroups{Limit: 2}); w.asked() != "list" || !again.AsOf.After(first.AsOf) {
			t.Error("a list that has changed was taken for a new one")
		}
		if read(account.ListGroups{Limit: 2, Refresh: true}); w.asked() != "list" {
			t.Error("refresh asks nobody")
		}
		time.Sleep(listFor + time.Second)
		if read(account.ListGroups{Limit: 2, After: first.Next}); w.asked() != "list" { // as after a failover
			t.Error("a cursor finds no list")
		}
	})
}

// Callers who come at the same time share one query.
func TestCallersShareAList(t *testing.T) {
	w := newWire(4, 10)
	lister(t, w, func(t *testing.T, l *Lister) {
		var callers sync.WaitGroup
		for i := range 20 {
			callers.Go(func() {
				if _, err := l.Page(t.Context(), &account.ListGroups{Limit: 50, Refresh: i%2 == 0}); err != nil {
					t.Error(err)
				}
			})
		}
		callers.Wait()
		if asked := w.asked(); asked != "list" {
			t.Error(asked)
		}
	})
}

// After a 429 nothing is asked until WhatsApp's own time is over, however often callers do.
func TestAPauseIsKept(t *testing.T) {
	w := newWire(4, 10)
	lister(t, w, func(t *testing.T, l *Lister) {
		expect := func(left time.Duration, asked string) {
			t.Helper()
			_, err := l.Page(t.Context(), &account.ListGroups{Limit: 50})
			refused := &account.Refusal{}
			if err != nil && !errors.As(err, &refused) || refused.Backoff != left {
				t.Errorf("%v, want a pause of %v", err, left)
			}
			if got := w.asked(); got != asked {
				t.Errorf("asked %q, want %q", got, asked)
			}
		}
		w.refuse = &account.Refusal{Code: 429, Backoff: 30 * time.Second}
		expect(30*time.Second, "list")
		w.refuse = nil
		time.Sleep(10 * time.Second)
		expect(20*time.Second, "")
		time.Sleep(20 * time.Second)
		expect(0, "list")
	})
}

// A node reads two large answers at a time, whichever accounts they are for. Small ones don't wait for them.
func TestLargeAnswersWaitForOneAnother(t *testing.T) {
	for members, most := range map[int]int{6000: 2, 10: 6} {
		w := newWire(2, members)
		bubble.Test(t, func(t *testing.T) {
			places := make(chan struct{}, 2)
			var callers sync.WaitGroup
			for range 6 {
				callers.Go(func() {
					l := NewLister(w, places)
					defer l.Reset()
					if _, err := l.Page(t.Context(), &account.ListGroups{Limit: 50, WithMembers: true}); err != nil {
						t.Error(err)
					}
				})
			}
			callers.Wait()
			if w.most != most {
				t.Errorf("%d members: %d answers at a time", 2*members, w.most)
			}
		})
	}
}

// A caller whose time is over learns that nothing was asked.
func TestNoPlaceInTime(t *testing.T) {
	w := newWire(2, 6000)
	bubble.Test(t, func(t *testing.T) {
		l := NewLister(w, make(chan struct{}))
		defer l.Reset()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if _, err := l.Page(ctx, &account.ListGroups{Limit: 50, WithMembers: true}); !errors.Is(err, account.ErrNoAnswer) || w.asked() != "list" {
			t.Error(err)
		}
	})
}

// WhatsApp names 500 groups to some accounts that are in more. Nobody is told that these are all.
func TestFiveHundredGroupsMayNotBeAll(t *testing.T) {
	for n, complete := range map[int]bool{499: true, 500: false, 501: true} {
		w := newWire(n, 1)
		lister(t, w, func(t *testing.T, l *Lister) {
			c := account.ListGroups{Limit: 1}
			if _, err := l.Page(t.Context(), &c); err != nil || c.Complete != complete {
				t.Errorf("%d groups: %v, %v", n, c.Complete, err)
			}
		})
	}
}
