package groupchat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/node/account"
)

const (
	// listFor is how long a list is kept.
	listFor = 5 * time.Minute
	// pageMembers ends a page, whose answer is some 150 bytes a member. A group with more has a page of its own.
	pageMembers = 5000
	// batchMembers and batchGroups limit a query for members, as in official clients.
	batchMembers, batchGroups = 50_000, 10_000
	// largeBatch is from how many members on a query needs a place among those of the node. An answer takes up to 900 bytes a member
	// while it is read.
	largeBatch = 10_000
	// cappedAt is how many groups WhatsApp names to some accounts that are in more.
	cappedAt = 500
)

// Line asks WhatsApp on behalf of an account.
type Line interface {
	// List returns all groups, without their members.
	List(ctx context.Context) ([]Group, error)
	// Describe returns groups with their members. It may truncate some, or leave them out, unless there is only one.
	Describe(ctx context.Context, ids []string) ([]Group, error)
}

// Lister reads the groups of an account by pages. WhatsApp throttles accounts that ask for their groups several times in a row, so all
// callers share one list, and the members of a query are kept for the pages that follow. It is safe for concurrent use.
type Lister struct {
	line   Line
	places chan struct{} // taken by large queries of all accounts of a node
	turn   chan struct{} // capacity 1: held by the page that is being read

	mu      sync.Mutex // guards what follows
	last    *list      // nil: none is kept
	timer   *time.Timer
	changes int       // of the account's groups
	until   time.Time // end of WhatsApp's backoff
}

// list has an account's groups in the order of their JIDs. Whoever has the turn may change it.
type list struct {
	groups  []Group
	at      time.Time
	changes int // that it has
}

// NewLister returns a Lister that asks over line. Large queries take one of places, which bounds them in a node.
func NewLister(line Line, places chan struct{}) *Lister {
	return &Lister{line: line, places: places, turn: make(chan struct{}, 1)}
}

// Changed makes the next list a new one. Callers who are paging through the last one go on with it.
func (l *Lister) Changed() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes++
}

// Reset forgets the list and WhatsApp's backoff. Call it when another account is linked, and at the end.
func (l *Lister) Reset() {
	l.expire()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.until = time.Time{}
}

func (l *Lister) expire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last = nil; l.timer != nil {
		l.timer.Stop()
	}
}

// Page returns the groups that c asks for, and sets its results but for them. A page may have fewer groups than Limit.
func (l *Lister) Page(ctx context.Context, c *account.ListGroups) ([]Group, error) {
	begun := time.Now()
	if err := take(ctx, l.turn); err != nil {
		return nil, err
	}
	defer func() { <-l.turn }()
	all, err := l.list(ctx, c, begun)
	if err != nil {
		return nil, err
	}
	i, found := find(all.groups, c.After)
	if found {
		i++
	}
	var page []Group
	members := 0
	for ; i < len(all.groups) && len(page) < c.Limit; i++ {
		g := &all.groups[i]
		if members += g.about.Size; c.WithMembers && members > pageMembers && len(page) > 0 {
			break
		}
		if !g.has(c.WithMembers) {
			if len(page) > 0 {
				break // no page waits for two queries
			}
			if err := l.describe(ctx, all.groups, i); err != nil {
				return nil, err
			}
		}
		if g.extent != gone {
			page = append(page, *g)
		}
	}
	if !c.WithMembers {
		for i := range page {
			page[i].members = nil
		}
	}
	if c.AsOf, c.Complete = all.at, len(all.groups) != cappedAt; i < len(all.groups) {
		c.Next = all.groups[i-1].about.ID
	}
	return page, nil
}

// has reports whether enough is known of a group for an answer.
func (g *Group) has(members bool) bool {
	return g.extent == described || g.extent == gone || g.extent == listed && !members
}

// list returns the last list if it will do, or else a new one. begun is when the caller came: with Refresh, an older list won't do.
func (l *Lister) list(ctx context.Context, c *account.ListGroups, begun time.Time) (*list, error) {
	l.mu.Lock()
	last, changes := l.last, l.changes
	l.mu.Unlock()
	if last != nil && (c.After != "" || last.changes == changes && !(c.Refresh && last.at.Before(begun))) {
		return last, nil
	}
	all := &list{at: time.Now(), changes: changes}
	var err error
	if all.groups, err = l.ask(func() ([]Group, error) { return l.line.List(ctx) }); err != nil {
		return nil, err
	}
	for i := range all.groups {
		if g := &all.groups[i]; g.extent == described {
			g.extent, g.members = listed, nil
		}
	}
	slices.SortFunc(all.groups, func(a, b Group) int { return strings.Compare(a.about.ID, b.about.ID) })
	l.expire()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last, l.timer = all, time.AfterFunc(listFor, l.expire)
	return all, nil
}

// describe reads the members of a group, and of as many behind it as one query may ask for. It forgets those that were read before.
func (l *Lister) describe(ctx context.Context, groups []Group, from int) error {
	var ids []string
	members := 0
	for _, g := range groups[from:min(len(groups), from+batchGroups)] {
		if members+g.about.Size > batchMembers && len(ids) > 0 {
			break
		}
		ids, members = append(ids, g.about.ID), members+g.about.Size
	}
	if members > largeBatch {
		if err := take(ctx, l.places); err != nil {
			return err
		}
		defer func() { <-l.places }()
		defer collect()
	}
	for i := range groups {
		if g := &groups[i]; g.extent == described {
			g.extent, g.members = listed, nil
		}
	}
	for first := &groups[from]; !first.has(true); ids = ids[:1] {
		rows, err := l.ask(func() ([]Group, error) { return l.line.Describe(ctx, ids) })
		if err != nil {
			return err
		}
		for _, row := range rows {
			if i, found := find(groups, row.about.ID); found && row.extent != truncated {
				groups[i] = row
			}
		}
		if len(ids) == 1 && !first.has(true) {
			first.extent = described // all that WhatsApp says of it
		}
	}
	return nil
}

// find returns the place of a group, or where it would be.
func find(groups []Group, id string) (i int, found bool) {
	return slices.BinarySearchFunc(groups, id, func(g Group, id string) int { return strings.Compare(g.about.ID, id) })
}

// ask sends a query, unless WhatsApp has asked for a pause.
func (l *Lister) ask(query func() ([]Group, error)) ([]Group, error) {
	l.mu.Lock()
	left := time.Until(l.until)
	l.mu.Unlock()
	if left > 0 {
		return nil, &account.Refusal{Code: 429, Backoff: left}
	}
	groups, err := query()
	if refused := (*account.Refusal)(nil); errors.As(err, &refused) && refused.Backoff > 0 {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.until = time.Now().Add(refused.Backoff)
	}
	return groups, err
}

// take takes a place, or returns ErrNoAnswer if the caller's time is over before.
func take(ctx context.Context, places chan struct{}) error {
	select {
	case places <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: other questions about groups come first: %w", account.ErrNoAnswer, ctx.Err())
	}
}
