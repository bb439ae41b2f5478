package keys

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// Store holds the keys that are valid at all nodes.
type Store interface {
	Keys(ctx context.Context) ([]account.Key, error)
	KeysVersion(ctx context.Context) ([2]int64, error) // changes with every change of the keys
	MarkKeysUsed(ctx context.Context, names []string, at time.Time) error
	Revocations
}

// Revocations tells what has become of a key.
type Revocations interface {
	// KeyGrants returns the current Grants of the key with k's Name, Created and Expires. They are "" if the key is gone, and revoked then
	// says whether it was revoked or has expired.
	KeyGrants(ctx context.Context, k account.Key) (grants string, revoked bool, err error)
}

const (
	// pollInterval is how often the store is checked for changed keys. A revoked key is rejected everywhere within a
	// second.
	pollInterval = 500 * time.Millisecond
	// usedInterval is how often the use of keys is recorded in the store.
	usedInterval = time.Minute
)

// Share keeps the keys of the cluster up to date until ctx ends. While the store is unavailable, the known keys stay valid.
func (f *File) Share(ctx context.Context, s Store, log *slog.Logger) {
	timer := time.NewTimer(pollInterval)
	defer timer.Stop()
	mark, written := [2]int64{-1}, time.Now()
	defer f.lookups.end()
	for {
		timer.Reset(tick.Second().Within(pollInterval))
		start, done := time.Now(), f.lookups.begin()
		if current, err := s.KeysVersion(ctx); err == nil && current != mark {
			if all, err := s.Keys(ctx); err == nil {
				mark = current
				f.setShared(all, log)
			}
		}
		done()
		if time.Since(written) >= usedInterval {
			written = time.Now()
			if names := f.usedKeys(); len(names) > 0 {
				_ = s.MarkKeysUsed(ctx, names, written) // best effort: the next use is recorded again
			}
		}
		select {
		case <-timer.C:
			continue
		case <-f.lookups.requested:
		case <-ctx.Done():
			return
		}
		select {
		case <-time.After(lookupInterval - time.Since(start)):
		case <-ctx.Done():
			return
		}
	}
}

func (f *File) setShared(all []account.Key, log *slog.Logger) {
	set := make(Set, 0, len(all))
	for _, k := range all {
		g, err := FromStore(&k)
		if err != nil { // written by a newer release, perhaps
			log.Error("ignoring an unparsable cluster API key", "key", k.Name, "err", err)
			continue
		}

		g.used = new(atomic.Bool)
		if known := f.grantOf(g.clusterRef); known != nil {
			g.used = known.used // not recorded in the store yet
		}

		set = append(set, g)
		for _, former := range k.FormerSecrets {
			if time.Now().Before(former.Ends) {
				set = append(set, g.withSecret(former))
			}
		}
	}
	f.shared.Store(&set)
	f.pending.Store(false)
	if f.changed != nil {
		f.changed()
	}
}

// usedKeys returns the names of the cluster's keys that were used since the last call.
func (f *File) usedKeys() (names []string) {
	for _, g := range *f.shared.Load() {
		if g.used.Swap(false) {
			names = append(names, g.Name)
		}
	}
	return names
}

// Has reports whether the file has a key of that name.
func (f *File) Has(name string) bool { return f.set.Load().find(name) >= 0 }

// NamesAccount reports whether a valid key lists the account. Keys for all accounts don't count. f may be nil.
func (f *File) NamesAccount(ctx context.Context, c ownership.Cliente) bool {
	if f == nil {
		return false
	}

	f.lookups.await(ctx) // operators revoke a tenant's key just before they delete the account
	names := func(g *Grant) bool { return !g.All && g.Allows(c) && !g.expired() }
	return slices.ContainsFunc(*f.set.Load(), names) || slices.ContainsFunc(*f.shared.Load(), names)
}

// Line returns the grant as a line of a keys file.
func (g *Grant) Line() string { return Set{g}.String() }

// FromStore returns the grant of a key of the cluster, for its newest secret.
func FromStore(k *account.Key) (*Grant, error) {
	g, err := parseLine(k.Grants)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}

	g.Expires = k.Expires
	g.Default = k.Default
	g.clusterRef = ReferenceTo(k)
	return g, nil
}
