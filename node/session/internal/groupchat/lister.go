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
	"session-manager/node/lib/fair"
)

const (
	// listTTL is how long a list is cached.
	listTTL = 5 * time.Minute
	// pageMembers limits the members on a page, which take about 150 bytes each in the response. A larger group gets a
	// page of its own.
	pageMembers = 5000
	// batchMembers and batchGroups limit a query for members, as in official clients.
	batchMembers, batchGroups = 50_000, 10_000
	// largeBatch is the number of members above which a query needs one of the node's slots. A response takes up to 900
	// bytes per member while it is parsed.
	largeBatch = 10_000
	// cappedAt is the number of groups at which WhatsApp truncates the list for some accounts.
	cappedAt = 500
)

// Source queries WhatsApp on behalf of an account.
type Source interface {
	// List returns all groups, without their members.
	List(ctx context.Context) ([]Group, error)
	// Describe returns groups with their members. It may truncate some, or leave them out, unless there is only one.
	Describe(ctx context.Context, ids []string) ([]Group, error)
}

// Lister pages through the groups of an account. WhatsApp throttles accounts that list their groups repeatedly, so all
// callers share one list, and the members from a query are kept for the following pages. It is safe for concurrent use.
type Lister struct {
	source Source
	slots  *fair.Pool    // for the large queries of all accounts of a node
	lock   chan struct{} // capacity 1: held while a page is read

	mu         sync.Mutex // guards the fields below
	last       *list      // the cached list, or nil
	timer      *time.Timer
	changes    int       // number of calls to Changed
	backoffEnd time.Time // end of WhatsApp's backoff
}

// list holds an account's groups, sorted by JID. Only the holder of Lister.lock may change it.
type list struct {
	groups  []Group
	at      time.Time
	changes int // Lister.changes when the list was fetched
}

// NewLister returns a Lister that queries source. A large query takes one of the node's slots on behalf of its context's holder.
func NewLister(source Source, slots *fair.Pool) *Lister {
	return &Lister{source: source, slots: slots, lock: make(chan struct{}, 1)}
}

// Changed invalidates the cached list. Callers that are paging through it continue with it.
func (l *Lister) Changed() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes++
}

// Reset discards the list and WhatsApp's backoff. Call it when another account is linked, and when the session ends.
func (l *Lister) Reset() {
	l.expire()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.backoffEnd = time.Time{}
}

func (l *Lister) expire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last = nil; l.timer != nil {
		l.timer.Stop()
	}
}

// Page returns the groups that c asks for, and sets c's other result fields. A page may have fewer groups than c.Limit.
func (l *Lister) Page(ctx context.Context, c *account.ListGroups) ([]Group, error) {
	start := time.Now()
	select {
	case l.lock <- struct{}{}:
	case <-ctx.Done():
		return nil, waitError(ctx)
	}
	defer func() { <-l.lock }()
	all, err := l.list(ctx, c, start)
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
		if members += g.info.Size; c.WithMembers && members > pageMembers && len(page) > 0 {
			break
		}
		if !g.has(c.WithMembers) {
			if len(page) > 0 {
				break // a page never waits for two queries
			}
			if err := l.describe(ctx, all.groups, i); err != nil {
				return nil, err
			}
		}
		if g.detail != gone {
			page = append(page, *g)
		}
	}
	if !c.WithMembers {
		for i := range page {
			page[i].members = nil
		}
	}
	if c.AsOf, c.Complete = all.at, len(all.groups) != cappedAt; i < len(all.groups) {
		c.Next = all.groups[i-1].info.ID
	}
	return page, nil
}

// has reports whether enough is known about a group to return it, with or without members.
func (g *Group) has(members bool) bool {
	return g.detail == described || g.detail == gone || g.detail == listed && !members
}

// list returns the cached list if it is still valid, or else fetches a new one. With c.Refresh, a list from before
// start is invalid.
func (l *Lister) list(ctx context.Context, c *account.ListGroups, start time.Time) (*list, error) {
	l.mu.Lock()
	last, changes := l.last, l.changes
	l.mu.Unlock()
	if last != nil && (c.After != "" || last.changes == changes && !(c.Refresh && last.at.Before(start))) {
		return last, nil
	}
	all := &list{at: time.Now(), changes: changes}
	var err error
	if all.groups, err = l.query(func() ([]Group, error) { return l.source.List(ctx) }); err != nil {
		return nil, err
	}
	for i := range all.groups {
		if g := &all.groups[i]; g.detail == described {
			g.detail, g.members = listed, nil
		}
	}
	slices.SortFunc(all.groups, func(a, b Group) int { return strings.Compare(a.info.ID, b.info.ID) })
	l.expire()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last, l.timer = all, time.AfterFunc(listTTL, l.expire)
	return all, nil
}

// describe fetches the members of groups[from], and of as many following groups as fit in one query. It drops the
// members that were fetched earlier.
func (l *Lister) describe(ctx context.Context, groups []Group, from int) error {
	var ids []string
	members := 0
	for _, g := range groups[from:min(len(groups), from+batchGroups)] {
		if members+g.info.Size > batchMembers && len(ids) > 0 {
			break
		}
		ids, members = append(ids, g.info.ID), members+g.info.Size
	}
	if members > largeBatch {
		holder := fair.HolderOf(ctx)
		if l.slots.Acquire(ctx, holder, 1) != nil {
			return waitError(ctx)
		}
		defer l.slots.Release(holder, 1)
		defer collectGarbage()
	}
	for i := range groups {
		if g := &groups[i]; g.detail == described {
			g.detail, g.members = listed, nil
		}
	}
	for first := &groups[from]; !first.has(true); ids = ids[:1] {
		rows, err := l.query(func() ([]Group, error) { return l.source.Describe(ctx, ids) })
		if err != nil {
			return err
		}
		for _, row := range rows {
			if i, found := find(groups, row.info.ID); found && row.detail != truncated {
				groups[i] = row
			}
		}
		if len(ids) == 1 && !first.has(true) {
			first.detail = described // WhatsApp won't return more
		}
	}
	return nil
}

// find returns the index of a group, or where it would be inserted.
func find(groups []Group, id string) (i int, found bool) {
	return slices.BinarySearchFunc(groups, id, func(g Group, id string) int { return strings.Compare(g.info.ID, id) })
}

// query runs a query, unless WhatsApp's backoff is in effect.
func (l *Lister) query(run func() ([]Group, error)) ([]Group, error) {
	l.mu.Lock()
	left := time.Until(l.backoffEnd)
	l.mu.Unlock()
	if left > 0 {
		return nil, &account.RejectedError{Code: 429, Backoff: left}
	}
	groups, err := run()
	if rejected := (*account.RejectedError)(nil); errors.As(err, &rejected) && rejected.Backoff > 0 {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.backoffEnd = time.Now().Add(rejected.Backoff)
	}
	return groups, err
}

// waitError returns the error of a query whose context has ended while it waited for others.
func waitError(ctx context.Context) error {
	return fmt.Errorf("%w: timed out behind other group queries: %w", account.ErrNoResponse, ctx.Err())
}
