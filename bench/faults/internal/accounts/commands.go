package accounts

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// commandConcurrency is the number of clients that send commands.
const commandConcurrency = 16

// commands stops every account, then restarts a third of them and deletes another third, while nodes are killed in
// turn. Commands with an unknown outcome are retried. In the end each account must be in the requested state, and only
// the fence and the last sequence number may remain of a deleted one.
func commands(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	killCtx, stop := context.WithCancel(ctx)
	defer stop()
	var kills errgroup.Group
	killed := 0
	kills.Go(func() error {
		for killCtx.Err() == nil && killed < fx.Opts.Rounds {
			for _, n := range fx.Nodes() {
				if testkit.Sleep(killCtx, time.Second/2) != nil || killed == fx.Opts.Rounds {
					break
				}
				n.Kill()
				killed++
				if err := n.Start(ctx); err != nil {
					return err
				}
			}
		}
		return nil
	})
	start := time.Now()
	var retries atomic.Int64
	command := func(method, path string, c ownership.Cliente) error {
		return testkit.Await(ctx, method+" "+path, func(ctx context.Context) (bool, string, error) {
			err := fx.Balancer.Client().Command(ctx, method, path, c)
			var apiErr *cluster.APIError
			switch {
			case err == nil:
				return true, "", nil
			case errors.As(err, &apiErr) && apiErr.Status < 500 && !(method == http.MethodDelete && apiErr.Status == http.StatusNotFound):
				return false, "", err
			case apiErr != nil && apiErr.Status == http.StatusNotFound: // an earlier attempt deleted the account
				return true, "", nil
			}
			retries.Add(1)
			return false, err.Error(), nil
		})
	}
	var work errgroup.Group
	work.SetLimit(commandConcurrency)
	for i, c := range fx.Accounts {
		work.Go(func() error {
			if err := command(http.MethodPost, "/session/stop", c); err != nil {
				return err
			}
			switch i % 3 {
			case 1:
				return command(http.MethodPost, "/session/start", c)
			case 2:
				return command(http.MethodDelete, "/session", c)
			}
			return nil
		})
	}
	err := work.Wait()
	r.Record("time for all commands", time.Since(start).Seconds(), "s")
	stop()
	if err := errors.Join(err, kills.Wait()); err != nil {
		return err
	}
	r.Record("nodes killed", float64(killed), "")
	r.Record("commands retried", float64(retries.Load()), "")
	for _, n := range fx.Nodes() {
		if err := fx.AwaitMember(ctx, n); err != nil {
			return err
		}
	}
	return checkStates(ctx, fx, r)
}

// checkStates verifies each account's requested state in the API, at the emulator and in the store.
func checkStates(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	var wrong []string
	for i, c := range fx.Accounts {
		last := ""
		err := testkit.Await(waitCtx, "the requested state", func(ctx context.Context) (bool, string, error) {
			a, err := fx.Balancer.Client().Account(ctx, c)
			var apiErr *cluster.APIError
			isGone := errors.As(err, &apiErr) && apiErr.Status == http.StatusNotFound
			last = fmt.Sprintf("account %s: %+v, %v", c, a, err)
			switch i % 3 {
			case 0:
				return a.Desired == "stopped" && a.Phone != nil, last, nil
			case 1:
				return a.Desired == "running" && a.State == "READY", last, nil
			}
			return isGone, last, nil
		})
		if err != nil {
			wrong = append(wrong, last)
		}
	}
	r.RequireZero("accounts not in the requested state", len(wrong))
	r.NoteAll("not in the requested state: %s", wrong)
	devices, err := fx.Emulator.Devices(ctx)
	if err != nil {
		return err
	}
	connected := 0
	for _, d := range devices {
		if d.Connected {
			connected++
		}
	}
	r.RequireZero("stopped or deleted accounts still connected", max(0, connected-(len(fx.Accounts)+1)/3))
	var left []string
	// an owner may have been killed mid-deletion
	err = testkit.Await(waitCtx, "removal of deleted accounts",
		func(ctx context.Context) (_ bool, _ string, err error) {
			left, err = remainingRows(ctx, fx, func(i int) bool { return i%3 == 2 })
			return len(left) == 0, "", err
		})
	if err != nil && waitCtx.Err() == nil {
		return err
	}
	r.RequireZero("rows of deleted accounts", len(left))
	r.NoteAll("left over from a deleted account: %s", left)
	return nil
}

// remainingRows describes the rows of the selected accounts, apart from fences and last sequence numbers.
func remainingRows(ctx context.Context, fx *harness.Fixture, selected func(i int) bool) (left []string, err error) {
	for i, c := range fx.Accounts {
		if !selected(i) {
			continue
		}
		for _, table := range []string{"clientes", "events", "sends", "states", "settings", "webhooks", "webhook_cursors",
			"webhook_deliveries", "crashes",
			"known_numbers", "files"} {
			n := 0
			if err := fx.Audit.DB.QueryRowContext(ctx, "SELECT count(*) FROM "+table+" WHERE cliente = $1", int64(c)).Scan(&n); err != nil {
				return nil, err
			}
			if n > 0 {
				left = append(left, fmt.Sprintf("%d rows in %s, account %s", n, table, c))
			}
		}
		n := 0
		const devices = "SELECT count(*) FROM whatsmeow_device WHERE jid LIKE $1"
		if err := fx.Audit.DB.QueryRowContext(ctx, devices, cluster.NumberOf(c)+":%").Scan(&n); err != nil {
			return nil, err
		}
		if n > 0 {
			left = append(left, fmt.Sprintf("%d devices, account %s", n, c))
		}
	}
	return left, nil
}
