package app

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
	"session-manager/node/store/usage"
)

func TestReusedIDDoesNotShowTheUsageOfTheDeletedAccount(t *testing.T) {
	f := newFixture(t, emulator.Options{}, storetest.NewSQLite(t))
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	create := func(revision int64) ownership.Token {
		token := ownership.Token{Generation: 1, Revision: revision}
		_, _, err := f.store.Fences.Raise(f.ctx, 51, token, nil)
		must(err)
		return token
	}
	a := &app{store: f.store, engine: f.engine, usage: usage.NewTracker(f.store.DB, f.store.Webhooks, 0, prometheus.NewRegistry())}
	defer a.usage.Close()

	const rows = 5000 // a measurement of that many is reused for longer than the test waits
	token := create(1)
	hold := ownership.NewHold(f.ctx, 51, token, ownership.NewLease(1, time.Now(), time.Hour, time.Second))
	stored := f.store.Account(hold, a.usage.Own(51, func() {}))
	must(stored.Log.Put(f.ctx, "e", time.Now(), []byte("{}")))
	hold.End(ownership.ErrReleased)
	_, err := f.store.DB.RawDB.Exec(fmt.Sprintf(`CREATE TABLE copies AS
			WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) SELECT events.* FROM events, n;
		UPDATE copies SET sequence = sequence + rowid, id = rowid, identity = NULL;
		INSERT INTO events SELECT * FROM copies`, rows))
	must(err)
	testwait.Eventually(t, "the first measurement", func() bool { return a.usage.Usage(f.ctx, 51).Used >= rows })

	ctx, cancel := context.WithCancel(f.ctx)
	var loop sync.WaitGroup
	defer loop.Wait()
	defer cancel()
	loop.Go(func() { a.watchErasures(ctx) })
	must(f.store.Eraser.Erase(f.ctx, 51, token))
	create(2)
	testwait.Eventually(t, "the usage of the new account", func() bool {
		u := a.usage.Usage(f.ctx, 51)
		return u.Used == 0 && !u.MeasuredAt.IsZero()
	})
}
