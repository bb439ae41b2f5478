package outages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	acceptCommand = "accept-backup"
	// observeFor is how long nodes with an old store are observed. It exceeds their leases.
	observeFor = 10 * time.Second
)

// oldStore restores an outdated Postgres dump while etcd keeps its current state. Accounts would reuse keys, so none
// may start before the operator runs accept-backup. Afterwards, each contact's first message must arrive.
func oldStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	config := fx.LoadConfig(fx.Opts.Rate)
	groups, err := fx.AddGroups(ctx, &config)
	if err != nil {
		return err
	}
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	file := filepath.Join(fx.Dir(), "dump")
	if err := execute(ctx, "pg_dump", "--format=custom", "--file="+file, fx.Store.URL()); err != nil {
		return err
	}
	if err := errors.Join(testkit.Sleep(ctx, fx.Opts.For), advanceOneDay(ctx, fx)); err != nil {
		return err
	}
	l.Stop()
	for _, n := range fx.Nodes() {
		if _, err := n.Terminate(ctx); err != nil {
			return err
		}
	}
	if err := restoreDump(ctx, fx, file); err != nil {
		return err
	}
	started := time.Now()
	startCtx, cancel := context.WithTimeoutCause(ctx, harness.StartTimeout, fmt.Errorf("timed out after %v", harness.StartTimeout))
	defer cancel()
	var starts errgroup.Group // each Start returns when its node has a lease
	for _, n := range fx.Nodes() {
		starts.Go(func() error { return n.Start(startCtx) })
	}
	for _, n := range fx.Nodes() {
		if err := testkit.Await(startCtx, n.Name()+" to mention "+acceptCommand+" in /readyz", func(ctx context.Context) (bool, string, error) {
			_, body, err := harness.Get(ctx, n.URL()+"/readyz", harness.FirstAccount)
			return err == nil && strings.Contains(string(body), acceptCommand), string(body), nil
		}); err != nil {
			return err
		}
	}
	if err := testkit.Sleep(ctx, observeFor); err != nil {
		return err
	}
	r.RequireZero("logins before accept-backup", len(fx.Timeline.Logins(started, time.Now())))
	if err := checkCommandIsNamed(ctx, fx, r); err != nil {
		return err
	}

	accepted := time.Now()
	if err := execute(ctx, filepath.Join(fx.Opts.BinDir, "session-manager"), acceptCommand, "--store", fx.Store.URL(), "--yes"); err != nil {
		return err
	}
	if _, err := fx.Audit.DB.ExecContext(ctx, "TRUNCATE audit"); err != nil { // the command writes rows of all accounts
		return err
	}
	if err := starts.Wait(); err != nil {
		return err
	}
	fx.AwaitReady(ctx, r)
	r.Record("time from accept-backup to all accounts READY", time.Since(accepted).Seconds(), "s")
	if err := exchangeMessages(ctx, fx, l, groups); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// counterPerDay is the most that the store's counter advances in a day.
const counterPerDay = 24 * 3600 / 10

// advanceOneDay adds a day to the store's counter, and waits until a node has advanced it further.
func advanceOneDay(ctx context.Context, fx *harness.Fixture) error {
	var from int64
	const advance = "UPDATE birth SET counter = counter + $1 RETURNING counter"
	if err := fx.Audit.DB.QueryRowContext(ctx, advance, counterPerDay).Scan(&from); err != nil {
		return err
	}
	return testkit.Await(ctx, "the database's counter to advance", func(ctx context.Context) (bool, string, error) {
		var now int64
		err := fx.Audit.DB.QueryRowContext(ctx, "SELECT counter FROM birth").Scan(&now)
		return now > from, fmt.Sprint(now), err
	})
}

// restoreDump replaces the store's database with a dump.
func restoreDump(ctx context.Context, fx *harness.Fixture, file string) error {
	admin, err := pgx.Connect(ctx, fx.Store.Server.URL())
	if err != nil {
		return err
	}
	_, err = admin.Exec(ctx, "DROP DATABASE sessions WITH (FORCE)")
	if err = errors.Join(err, admin.Close(ctx)); err != nil {
		return err
	}
	if _, err := fx.Store.Server.NewDatabase(ctx, "sessions"); err != nil {
		return err
	}
	return execute(ctx, "pg_restore", "--exit-on-error", "--dbname="+fx.Store.URL(), file)
}

func execute(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}

// checkCommandIsNamed counts the places that fail to mention accept-backup: each node's /readyz, log and account list.
func checkCommandIsNamed(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	missing := 0
	for _, n := range fx.Nodes() {
		status, ready, err := harness.Get(ctx, n.URL()+"/readyz", harness.FirstAccount)
		if err != nil {
			return err
		}
		_, list, err := harness.Get(ctx, n.URL()+"/sessions", harness.FirstAccount)
		if err != nil {
			return err
		}
		log, err := os.ReadFile(n.LogPath())
		if err != nil {
			return err
		}
		r.Notes = append(r.Notes, fmt.Sprintf("%s: /readyz %d %s", n.Name(), status, ready))
		if status != 503 || !strings.Contains(string(ready), acceptCommand) {
			missing++
		}
		if strings.Count(string(list), acceptCommand) != len(fx.Accounts) {
			missing++
			r.Notes = append(r.Notes, fmt.Sprintf("%s: /sessions %.1000s", n.Name(), list))
		}
		if !strings.Contains(string(log), acceptCommand) {
			missing++
		}
	}
	r.RequireZero("diagnostics that omit accept-backup", missing)
	return nil
}

// exchangeMessages has two phones write to each account, which then writes to one of them and to its group.
func exchangeMessages(ctx context.Context, fx *harness.Fixture, l *workload.Load, groups map[ownership.Cliente]string) error {
	for _, c := range fx.Accounts {
		for _, from := range []string{harness.FriendOf(c), harness.WriterTo(c)} {
			if _, err := l.Receive(ctx, workload.Message{Account: c, Phone: from, Text: "after the order"}); err != nil {
				return err
			}
		}
		l.Send(ctx, workload.Message{Account: c, Phone: harness.FriendOf(c), Text: fmt.Sprintf("%s-after-the-order", c)})
		l.Send(ctx, workload.Message{Account: c, Phone: harness.FriendOf(c), To: groups[c], Text: fmt.Sprintf("%s-after-the-order-group", c)})
	}
	return nil
}
