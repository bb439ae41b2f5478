package store_test

import (
	"errors"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestWebVersionIsSharedByAllNodes(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if got, err := s.WebVersions.WebVersion(ctx); got != "" || err != nil {
			t.Errorf("a new store has %q (%v)", got, err)
		}
		const version = "2.3000.1050000000"
		if err := errors.Join(s.Identity.PutIdentity(ctx, ownership.Identity{UUID: "u", Generation: 1}),
			s.WebVersions.PutWebVersion(ctx, version)); err != nil {
			t.Fatal(err)
		}
		if got, err := storetest.Open(t, url, "n2").WebVersions.WebVersion(ctx); got != version || err != nil {
			t.Errorf("another node reads %q (%v), want %s", got, err, version)
		}
	})
}
