package store_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/admin"
	"session-manager/node/store/migrations"
	"session-manager/node/store/storetest"
)

func TestKeyChangesAreAtomicAndNotInherited(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenBootstrapped(t, url), storetest.Context(t)
		member := migrations.Member{Name: "n1", Version: 1}
		members := func(context.Context) ([]migrations.Member, error) { return []migrations.Member{member}, nil }
		keys := admin.NewKeys(s.DB, admin.NewVersions(s.DB, members, s.Nodes, s.Audit), s.Webhooks)
		expires := time.Now().Add(time.Hour)
		change := func(want error) {
			_, err := keys.ChangeKey(ctx, "shop", func(k *account.Key) error {
				k.Default++
				k.FormerSecrets = append(k.FormerSecrets, account.FormerSecret{Ends: expires})
				return nil
			})
			if !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		wantChanges := func(n int) {
			t.Helper()
			if k, err := keys.Key(ctx, "shop"); err != nil || int(k.Default) != n || len(k.FormerSecrets) != n {
				t.Fatalf("got %+v and %v, want %d changes", k, err, n)
			}
		}

		change(account.ErrNoKey)
		if err := keys.PutKey(ctx, account.Key{Name: "shop", Created: time.Now(), Expires: expires}); err != nil {
			t.Fatal(err)
		}
		change(account.ErrUpgradeIncomplete)
		wantChanges(0)

		member.Version = migrations.Version
		var changes sync.WaitGroup
		for range 8 {
			changes.Go(func() { change(nil) })
		}
		changes.Wait()
		wantChanges(8)

		if err := keys.PutKey(ctx, account.Key{Name: "shop", Created: expires}); err != nil {
			t.Fatal(err)
		}
		wantChanges(0)
	})
}
