package store_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// runEraser finishes deletions in the background, as a node does, until the test ends.
func runEraser(t *testing.T, s *store.Store) {
	var run sync.WaitGroup
	run.Go(func() { s.Eraser.Run(t.Context()) })
	t.Cleanup(run.Wait)
}

func TestFailingWipeDoesNotFailADeletion(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	storetest.Exec(t, s, "PRAGMA auto_vacuum = FULL; VACUUM")
	a, _, hold := storetest.PairedAccount(t, s, 5, 10, storetest.Phone(9001).User)
	runEraser(t, s)
	if err := a.Purge.ErasePerson(ctx, []string{storetest.Phone(1).String()}, nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Eraser.Finish(ctx, 5); err == nil || ctx.Err() != nil {
		t.Errorf("got %v, want the error of the wipe", err)
	}
	if err := s.Eraser.Erase(ctx, 5, hold.Token()); err != nil {
		t.Fatal(err)
	}
	if found, err := s.Eraser.EraseRemains(ctx, 5); !found || err == nil {
		t.Errorf("for the deleted account: got %v, %v; want true and an error", found, err)
	}
}

func TestWipeContinuesAfterItsRequestHasEnded(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	a, _, _ := storetest.PairedAccount(t, s, 5, 10, storetest.Phone(9001).User)
	runEraser(t, s)
	reader, err := s.DB.Pool.Reads.QueryContext(ctx, "SELECT cliente FROM clientes") // keeps the wipe from ending
	if err != nil || !reader.Next() {
		t.Fatal("starting a read:", err)
	}
	defer reader.Close()
	request, end := context.WithCancel(ctx)
	defer end()
	if err := a.Purge.ErasePerson(request, []string{storetest.Phone(1).String()}, nil); err != nil {
		t.Fatal(err)
	}
	finished := make(chan error, 1)
	go func() { finished <- s.Eraser.Finish(request, 5) }()
	end()
	if err := <-finished; err == nil {
		t.Error("the deletion is reported as finished during the read")
	}
	if err := errors.Join(reader.Err(), reader.Close()); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the wipe to end", func() bool {
		return len(storetest.Column(t, s, "SELECT cliente FROM erasures WHERE finished")) == 1
	})
}

func TestRecentlyDeletedOmitsAccountsThatOnlyDeletedAPerson(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, storetest.Phone(9001).User)
		_, deleted := storetest.Acquire(t, s, 6, 10)
		_, reused := storetest.Acquire(t, s, 7, 10)
		storetest.Exec(t, s, "UPDATE clientes SET created_at = 1")
		storetest.Must(t, errors.Join(a.Purge.ErasePerson(ctx, []string{storetest.Phone(1).String()}, nil),
			s.Eraser.Erase(ctx, 6, deleted.Token()), s.Eraser.Erase(ctx, 7, reused.Token())))
		storetest.Acquire(t, s, 7, 11)
		got, err := s.Eraser.RecentlyDeleted(ctx, time.Hour)
		if slices.Sort(got); err != nil || !slices.Equal(got, []ownership.Cliente{6, 7}) {
			t.Errorf("got the accounts %v, %v; want 6 and 7", got, err)
		}
	})
}
