package webversion

import (
	"context"
	"errors"
	"log/slog"
	"testing"
)

// fakeStore is a Store for tests that call the Keeper from one goroutine.
type fakeStore struct {
	version string
	err     error
}

func (s *fakeStore) WebVersion(context.Context) (string, error) { return s.version, s.err }

func (s *fakeStore) PutWebVersion(_ context.Context, version string) error {
	if s.err == nil {
		s.version = version
	}
	return s.err
}

func revision(n uint32) Version { return Version{2, 3000, n} }

// newLoadedKeeper returns a Keeper with the built-in revision 100, whose lookups find page, or fail if page is 0.
func newLoadedKeeper(t *testing.T, store Store, set Version, page uint32) *Keeper {
	lookup := func(context.Context) (Version, error) {
		if page == 0 {
			return Version{}, errors.New("no page")
		}
		return revision(page), nil
	}
	k := New(Config{BuiltIn: revision(100), Override: set, Store: store, Lookup: lookup, Log: slog.New(slog.DiscardHandler)})
	k.Load(t.Context())
	return k
}

func TestNodeStartsWithTheStoredVersionIfItIsNewer(t *testing.T) {
	for _, c := range []struct {
		stored             string
		set                Version
		page, start, later uint32
	}{
		{stored: "2.3000.200", start: 200, later: 200},
		{stored: "2.3000.200", page: 150, start: 200, later: 200},
		{stored: "2.3000.200", page: 300, start: 200, later: 300},
		{stored: "2.3000.200", set: revision(120), start: 120, later: 120},
		{stored: "2.3000.50", start: 100, later: 100},
		{stored: "nonsense", start: 100, later: 100},
	} {
		k := newLoadedKeeper(t, &fakeStore{version: c.stored}, c.set, c.page)
		start := k.Current()
		k.lookUp(t.Context())
		if start != revision(c.start) || k.Current() != revision(c.later) {
			t.Errorf("%+v: got %v at the start and %v after the lookup", c, start, k.Current())
		}
	}
}

func TestNewestWorkingVersionIsStored(t *testing.T) {
	store := &fakeStore{}
	one, other := newLoadedKeeper(t, store, Version{}, 0), newLoadedKeeper(t, store, Version{}, 0)
	one.Accepted(revision(300))
	store.err = errors.New("away")
	one.save(t.Context())
	store.err = nil
	one.save(t.Context())
	other.Accepted(revision(200))
	other.save(t.Context())
	if store.version != "2.3000.300" || other.Current() != revision(300) {
		t.Errorf("the store has %q, and the other node uses %v", store.version, other.Current())
	}
}

func TestRejectedStoredVersionIsReplaced(t *testing.T) {
	store := &fakeStore{version: "2.3000.999"}
	k := newLoadedKeeper(t, store, Version{}, 200)
	k.Rejected(k.Current())
	k.lookUp(t.Context())
	k.Accepted(k.Current())
	k.save(t.Context())
	if k.Current() != revision(200) || store.version != "2.3000.200" {
		t.Errorf("the node uses %v, and the store has %q", k.Current(), store.version)
	}
}
