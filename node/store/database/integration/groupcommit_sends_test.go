package integration_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// TestFailedSendDoesNotAffectItsGroup checks that a job in a shared transaction fails alone if it is fenced, its key is
// taken, or the database rejects its value.
func TestFailedSendDoesNotAffectItsGroup(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		const fenced, duplicate, rejected = 3, 5, 7
		all := storetest.Volume(12, 40)
		type sender struct {
			account *store.Account
			stores  *storetest.AllStores
		}
		senders := make(map[ownership.Cliente]sender)
		for c := ownership.Cliente(1); int(c) <= all; c++ {
			a, device, _ := storetest.PairedAccount(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
			senders[c] = sender{a, storetest.Stores(device)}
		}
		p := senders[duplicate]
		if _, err := storetest.Reserve(ctx, p.account, p.stores, account.Send{Key: "k", MessageID: "FIRST"}); err != nil {
			t.Fatal(err)
		}
		storetest.Acquire(t, storetest.Open(t, url, "n2"), fenced, 20)
		trigger := "CREATE TRIGGER refuse BEFORE INSERT ON whatsmeow_retry_buffer WHEN NEW.message_id = 'M7' BEGIN SELECT " +
			"RAISE(ABORT, 'on purpose'); END"
		if s.DB.Kind() == "postgres" {
			trigger = `CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$
				BEGIN IF NEW.message_id = 'M7' THEN RAISE 'on purpose'; END IF; RETURN NEW; END $$;
				CREATE TRIGGER refuse BEFORE INSERT ON whatsmeow_retry_buffer FOR EACH ROW EXECUTE FUNCTION refuse()`
		}
		if _, err := s.DB.RawDB.ExecContext(ctx, trigger); err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for c, p := range senders {
			wg.Go(func() {
				got, err := storetest.Reserve(ctx, p.account, p.stores, account.Send{Key: "k", MessageID: fmt.Sprintf("M%d", c)})
				switch c {
				case fenced:
					if !errors.Is(err, ownership.ErrFenced) {
						t.Errorf("the fenced send: %v", err)
					}
				case rejected:
					if !errors.Is(err, account.ErrStoreUnavailable) {
						t.Errorf("the rejected send: %v", err)
					}
				case duplicate:
					if err != nil || got.MessageID != "FIRST" {
						t.Errorf("the duplicate send: %+v, %v", got, err)
					}
				default:
					if err != nil {
						t.Errorf("account %s: %v", c, err)
					}
				}
			})
		}
		wg.Wait()
		for table, want := range map[string]int{"sends": all - 2, "whatsmeow_retry_buffer": all - 2, "whatsmeow_sessions": all - 2} {
			if n := storetest.Column(t, s, "SELECT count(*) FROM "+table); n[0] != fmt.Sprint(want) {
				t.Errorf("%s: %s rows, want %d", table, n[0], want)
			}
		}
	})
}

// TestWaitingForAGroupCommitCanBeCanceled checks that a write returns when its context ends, even if its group hangs,
// and that a write that hasn't started doesn't block Quiesce.
func TestWaitingForAGroupCommitCanBeCanceled(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, _ := storetest.Acquire(t, s, 5, 10)
	ctx, cancel := context.WithCancel(storetest.Context(t))
	started, release, result := make(chan struct{}), make(chan struct{}), make(chan error)
	go func() {
		result <- s.DB.RunJob(ctx, &database.Job{OnDone: func() {}, Run: func(context.Context) error { close(started); <-release; return nil }})
	}()
	<-started
	cancel()
	if err := <-result; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	close(release)

	tx, err := s.DB.RawDB.Begin() // holds the write connection, as a long transaction would
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	waited := s.DB.RawDB.Stats().WaitCount
	ctx, cancel = context.WithCancel(storetest.Context(t))
	go func() { result <- a.Guard.RunInGroup(ctx, func(context.Context) error { return nil }) }()
	testwait.Eventually(t, "the write to wait for the connection", func() bool { return s.DB.RawDB.Stats().WaitCount != waited })
	cancel()
	if err := <-result; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	a.Guard.Quiesce()
}
