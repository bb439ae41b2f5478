package outages

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
)

// tableLocked holds the lock that CREATE INDEX takes. Accounts must wait for it, instead of logging in again and again.
func tableLocked(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	config := fx.LoadConfig(fx.Opts.Rate)
	config.Timeout += fx.Opts.For
	config.Retry = workload.RetryAfter(2 * time.Second)
	l := harness.StartLoad(ctx, config)
	defer l.Stop()

	// A node reports its very first probe of the database without the usual patience, so let that one pass.
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp+12*time.Second); err != nil {
		return err
	}

	tx, err := fx.Audit.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	start := time.Now()
	if _, err = tx.ExecContext(ctx, "LOCK TABLE events IN SHARE MODE"); err == nil {
		err = errors.Join(fx.AwaitTrouble(ctx, r, "locked the table events"), testkit.Sleep(ctx, fx.Opts.For-time.Since(start)))
	}
	logins := len(fx.Timeline.Logins(start, time.Now()))
	if err := errors.Join(err, tx.Rollback()); err != nil {
		return err
	}

	delays, err := fx.SendFromAll(ctx)
	if err != nil {
		return err
	}
	r.RecordDurations("time to first send after the outage", delays, 0, 0, 0)
	r.Record("logins during the fault", float64(logins), "")
	r.RequireZero("logins beyond one per account", max(logins-len(fx.Accounts), 0))

	r.RequireZero("failures that blame WhatsApp", countFailures(l, "WhatsApp did not respond"))
	if countFailures(l, "STORE_UNAVAILABLE") == 0 {
		err = errors.New("no send failed with STORE_UNAVAILABLE")
	}
	return errors.Join(err, fx.Finish(ctx, r, l, -1, -1, 0))
}

func countFailures(l *workload.Load, text string) (count int) {
	for _, m := range l.Outgoing() {
		for _, f := range m.Failures {
			if strings.Contains(f.Err.Error(), text) {
				count++
			}
		}
	}
	return count
}

// passwordChanged makes Postgres require a password that the nodes don't have. Their open connections keep working.
func passwordChanged(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()

	admin, err := fx.Audit.DB.Conn(ctx)
	if err != nil {
		return err
	}
	defer admin.Close()

	var rules string
	if err := admin.QueryRowContext(ctx, "SHOW hba_file").Scan(&rules); err != nil {
		return err
	}
	authenticateBy := func(method string) error {
		writeErr := os.WriteFile(rules, []byte("host all all samehost "+method+"\n"), 0o600)
		_, err := admin.ExecContext(ctx, "ALTER ROLE CURRENT_USER PASSWORD 'changed'; SELECT pg_reload_conf()")
		return errors.Join(writeErr, err)
	}

	if err := authenticateBy("scram-sha-256"); err != nil {
		return err
	}
	if err := errors.Join(fx.AwaitTrouble(ctx, r, "password authentication failed"), authenticateBy("trust")); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, -1, -1, 0)
}
