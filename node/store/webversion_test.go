package store

import (
	"errors"
	"testing"

	"session-manager/node/ownership"
)

func TestWebVersionIsSharedByAllNodes(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		if got, err := s.WebVersions.WebVersion(ctx); got != "" || err != nil {
			t.Errorf("a new store has %q (%v)", got, err)
		}
		const version = "2.3000.1050000000"
		if err := errors.Join(s.Identity.PutIdentity(ctx, ownership.Identity{UUID: "u", Generation: 1}),
			s.WebVersions.PutWebVersion(ctx, version)); err != nil {
			t.Fatal(err)
		}
		if got, err := openStore(t, url, "n2").WebVersions.WebVersion(ctx); got != version || err != nil {
			t.Errorf("another node reads %q (%v), want %s", got, err, version)
		}
	})
}
