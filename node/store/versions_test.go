package store_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/migrations"
	"session-manager/node/store/storetest"
)

var (
	newFeature = admin.Feature{Name: "example", Version: migrations.Version}

	upgradedNode = migrations.Member{Name: "new", Version: migrations.Version}
	previousNode = migrations.Member{Name: "old", Version: migrations.Version - 1}
	keepingNode  = migrations.Member{Name: "keeping", Version: migrations.Version, KeepsRollback: true}
)

func listing(members ...migrations.Member) migrations.ListMembers {
	return func(context.Context) ([]migrations.Member, error) { return members, nil }
}

// useFeature calls Require as a feature does, in a transaction that then ends with outcome.
func useFeature(ctx context.Context, s *store.Store, members migrations.ListMembers, outcome error) error {
	versions := admin.NewVersions(s.DB, members, s.Nodes, s.Audit)
	return s.DB.WrapError(s.DB.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := versions.Require(account.WithCaller(ctx, account.AuditEntry{Key: "tenant", Cliente: 5}), newFeature); err != nil {
			return err
		}
		return outcome
	}))
}

func TestAFeatureThatIsNotUsedKeepsTheRollback(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenBootstrapped(t, url)
		ctx := storetest.Context(t)
		want := func(when string, code *codes.Code, members migrations.ListMembers) {
			t.Helper()
			err := useFeature(ctx, s, members, nil)
			if got, _ := codes.Of(err); got != code {
				t.Errorf("%s: got %v, want %s", when, err, code.Name)
			}
		}

		want("beside the previous release", codes.UpgradeIncomplete, listing(upgradedNode, previousNode))
		want("with --keep-rollback", codes.RollbackKept, listing(upgradedNode, keepingNode))
		want("with both", codes.RollbackKept, listing(previousNode, keepingNode))
		want("in a command", codes.UpgradeIncomplete, nil)
		want("without etcd", codes.UpgradeIncomplete, func(context.Context) ([]migrations.Member, error) {
			return []migrations.Member{upgradedNode}, context.DeadlineExceeded
		})

		if err := useFeature(ctx, s, listing(upgradedNode), account.ErrDeleted); !errors.Is(err, account.ErrDeleted) {
			t.Errorf("a request that fails afterward: %v", err)
		}

		storetest.Must(t, s.Nodes.Renew(ctx))
		want("while a node is missing", codes.UpgradeIncomplete, listing(upgradedNode))

		entries, err := s.Audit.AuditEntries(ctx, "", "", 10)
		if minimum := storetest.ReadIdentity(t, s).MinVersion; minimum >= migrations.Version || len(entries) > 0 || err != nil {
			t.Errorf("the minimum is %d, and the audit log has %+v, %v", minimum, entries, err)
		}
	})
}

func TestTheFirstUseOfAFeatureEndsTheRollbackOnce(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenBootstrapped(t, url)
		ctx := storetest.Context(t)

		var uses sync.WaitGroup
		for range 4 {
			uses.Go(func() {
				if err := useFeature(ctx, s, listing(upgradedNode), nil); err != nil {
					t.Error(err)
				}
			})
		}
		uses.Wait()

		if minimum := storetest.ReadIdentity(t, s).MinVersion; minimum != migrations.Version {
			t.Errorf("the minimum is %d, want %d", minimum, migrations.Version)
		}
		entries, err := s.Audit.AuditEntries(ctx, "tenant", "", 10)
		if len(entries) != 1 || entries[0].Path != "end-rollback" || !slices.Equal(entries[0].Changed, []string{"example"}) {
			t.Errorf("the audit log has %+v, %v", entries, err)
		}

		if err := useFeature(ctx, s, listing(keepingNode), nil); err != nil {
			t.Errorf("--keep-rollback stops a feature that is already in use: %v", err)
		}
	})
}
