package store

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// TestSendsOfManyAccountsAtOnce checks that a job in a shared transaction fails alone if it is fenced, its key is
// taken, or the database refuses its value.
func TestSendsOfManyAccountsAtOnce(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		const fenced, stands, refused = 3, 5, 7
		all := volume(12, 40)
		type party struct {
			account *Account
			stores  *allStores
		}
		parties := make(map[ownership.Cliente]party)
		for c := ownership.Cliente(1); int(c) <= all; c++ {
			a, device, _ := paired(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
			parties[c] = party{a, stores(device)}
		}
		p := parties[stands]
		if _, err := reserve(ctx, p.account, p.stores, account.Send{Key: "k", MessageID: "FIRST"}); err != nil {
			t.Fatal(err)
		}
		own(t, open(t, url, "n2"), fenced, 20)
		refuse := "CREATE TRIGGER refuse BEFORE INSERT ON whatsmeow_retry_buffer WHEN NEW.message_id = 'M7' BEGIN SELECT " +
			"RAISE(ABORT, 'on purpose'); END"
		if s.DB.Kind() == "postgres" {
			refuse = `CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$
				BEGIN IF NEW.message_id = 'M7' THEN RAISE 'on purpose'; END IF; RETURN NEW; END $$;
				CREATE TRIGGER refuse BEFORE INSERT ON whatsmeow_retry_buffer FOR EACH ROW EXECUTE FUNCTION refuse()`
		}
		if _, err := s.DB.RawDB.ExecContext(ctx, refuse); err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for c, p := range parties {
			wg.Go(func() {
				got, err := reserve(ctx, p.account, p.stores, account.Send{Key: "k", MessageID: fmt.Sprintf("M%d", c)})
				switch c {
				case fenced:
					if !errors.Is(err, ownership.ErrFenced) {
						t.Errorf("the fenced one: %v", err)
					}
				case refused:
					if !errors.Is(err, account.ErrStoreUnavailable) {
						t.Errorf("the refused one: %v", err)
					}
				case stands:
					if err != nil || got.MessageID != "FIRST" {
						t.Errorf("the one whose key stands: %+v, %v", got, err)
					}
				default:
					if err != nil {
						t.Errorf("cliente %s: %v", c, err)
					}
				}
			})
		}
		wg.Wait()
		for table, want := range map[string]int{"sends": all - 2, "whatsmeow_retry_buffer": all - 2, "whatsmeow_sessions": all - 2} {
			if n := column(t, s, "SELECT count(*) FROM "+table); n[0] != fmt.Sprint(want) {
				t.Errorf("%s: %s rows, want %d", table, n[0], want)
			}
		}
	})
}

// TestNobodyWaitsForAGroupForEver checks that a write returns when its caller gives up, even if its group hangs, and that a write that
// hasn't started doesn't prevent its ownership from ending.
func TestNobodyWaitsForAGroupForEver(t *testing.T) {
	t.Parallel()
	s := open(t, newSQLite(t), "n1")
	a, _ := own(t, s, 5, 10)
	ctx, cancel := context.WithCancel(deadline(t))
	begun, release, ended := make(chan struct{}), make(chan struct{}), make(chan error)
	go func() {
		ended <- s.DB.RunJob(ctx, &database.Job{OnDone: func() {}, Run: func(context.Context) error { close(begun); <-release; return nil }})
	}()
	<-begun
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	close(release)

	tx, err := s.DB.RawDB.Begin() // as a long transaction
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	waited := s.DB.RawDB.Stats().WaitCount
	ctx, cancel = context.WithCancel(deadline(t))
	go func() { ended <- a.Guard.RunInGroup(ctx, func(context.Context) error { return nil }) }()
	testwait.Eventually(t, "the write to wait for the connection", func() bool { return s.DB.RawDB.Stats().WaitCount != waited })
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	a.Guard.Quiesce()
}
