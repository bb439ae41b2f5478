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

// ordersAtOnce is how many callers give orders.
const ordersAtOnce = 16

// orders has every account stopped; a third is started again, and another third deleted. Meanwhile one node after the
// other is killed. Whoever is told that an order may not have been carried out repeats it. In the end each account must be
// as was ordered, and nothing may be left of a deleted one but its fence and the last number of its log.
func orders(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	killing, stop := context.WithCancel(ctx)
	defer stop()
	var kills errgroup.Group
	killed := 0
	kills.Go(func() error {
		for killing.Err() == nil && killed < fx.Opts.Rounds {
			for _, n := range fx.Nodes() {
				if testkit.Sleep(killing, time.Second/2) != nil || killed == fx.Opts.Rounds {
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
	begun := time.Now()
	var repeated atomic.Int64
	order := func(method, path string, c ownership.Cliente) error {
		return testkit.Await(ctx, method+" "+path, func(ctx context.Context) (bool, string, error) {
			err := fx.Balancer.Client().Order(ctx, method, path, c)
			var refused *cluster.Refusal
			switch {
			case err == nil:
				return true, "", nil
			case errors.As(err, &refused) && refused.Status < 500 && !(method == http.MethodDelete && refused.Status == http.StatusNotFound):
				return false, "", err
			case refused != nil && refused.Status == http.StatusNotFound: // an order that was repeated
				return true, "", nil
			}
			repeated.Add(1)
			return false, err.Error(), nil
		})
	}
	var work errgroup.Group
	work.SetLimit(ordersAtOnce)
	for i, c := range fx.Accounts {
		work.Go(func() error {
			if err := order(http.MethodPost, "/session/stop", c); err != nil {
				return err
			}
			switch i % 3 {
			case 1:
				return order(http.MethodPost, "/session/start", c)
			case 2:
				return order(http.MethodDelete, "/session", c)
			}
			return nil
		})
	}
	err := work.Wait()
	r.Record("orders took", time.Since(begun).Seconds(), "s")
	stop()
	if err := errors.Join(err, kills.Wait()); err != nil {
		return err
	}
	r.Record("kills meanwhile", float64(killed), "")
	r.Record("orders repeated", float64(repeated.Load()), "")
	for _, n := range fx.Nodes() {
		if err := fx.AwaitMember(ctx, n); err != nil {
			return err
		}
	}
	return asOrdered(ctx, fx, r)
}

// asOrdered compares accounts with their orders, as a caller sees them, as WhatsApp does and as the store does.
func asOrdered(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	limited, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	var wrong []string
	for i, c := range fx.Accounts {
		last := ""
		err := testkit.Await(limited, "as ordered", func(ctx context.Context) (bool, string, error) {
			a, err := fx.Balancer.Client().Account(ctx, c)
			var refused *cluster.Refusal
			isGone := errors.As(err, &refused) && refused.Status == http.StatusNotFound
			last = fmt.Sprintf("cliente %s: %+v, %v", c, a, err)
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
	r.RequireZero("accounts that are not as ordered", len(wrong))
	r.NoteAll("not as ordered: %s", wrong)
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
	r.RequireZero("sockets of accounts that are not to run", max(0, connected-(len(fx.Accounts)+1)/3))
	var left []string
	err = testkit.Await(limited, "nothing is left", func(ctx context.Context) (_ bool, _ string, err error) { // owners may have died over it
		left, err = leftOf(ctx, fx, func(i int) bool { return i%3 == 2 })
		return len(left) == 0, "", err
	})
	if err != nil && limited.Err() == nil {
		return err
	}
	r.RequireZero("rows of deleted accounts", len(left))
	r.NoteAll("left of a deleted account: %s", left)
	return nil
}

// leftOf returns what there is of some clientes, their fences and last numbers apart.
func leftOf(ctx context.Context, fx *harness.Fixture, chosen func(i int) bool) (left []string, err error) {
	for i, c := range fx.Accounts {
		if !chosen(i) {
			continue
		}
		for _, table := range []string{"clientes", "events", "sends", "states", "settings", "webhooks", "deliveries", "dead_letters", "crashes",
			"known_numbers", "files"} {
			n := 0
			if err := fx.Audit.DB.QueryRowContext(ctx, "SELECT count(*) FROM "+table+" WHERE cliente = $1", int64(c)).Scan(&n); err != nil {
				return nil, err
			}
			if n > 0 {
				left = append(left, fmt.Sprintf("%d rows of %s, cliente %s", n, table, c))
			}
		}
		n := 0
		const devices = "SELECT count(*) FROM whatsmeow_device WHERE jid LIKE $1"
		if err := fx.Audit.DB.QueryRowContext(ctx, devices, cluster.NumberOf(c)+":%").Scan(&n); err != nil {
			return nil, err
		}
		if n > 0 {
			left = append(left, fmt.Sprintf("%d devices, cliente %s", n, c))
		}
	}
	return left, nil
}
