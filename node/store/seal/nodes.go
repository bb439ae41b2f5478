package seal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// CommandProcess is the process name under which commands use the store. They aren't nodes, so no one waits for their reports.
var CommandProcess = ownership.Process{Node: "operator", Incarnation: "operator"}

// ErrNodesNotReady means that a running node lacks a master key.
var ErrNodesNotReady = errors.New("not all running nodes are ready")

const awaitInterval = 100 * time.Millisecond

// node is a running node. Its report is zero if it makes none.
type node struct {
	ownership.Process
	report
}

// runningNodes returns the nodes that have reported recently, that are connected to the database, or that are among members.
func (k *Keyring) runningNodes(ctx context.Context, members []ownership.Process) ([]node, error) {
	rows, err := k.db.Query(ctx, `SELECT node, incarnation, masters, epoch FROM key_holders
		WHERE reported_at > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint ORDER BY node`, reportLifetime.Microseconds())
	nodes, err := dbutil.ConvertRowFn[node](func(row dbutil.Scannable) (n node, err error) {
		err = row.Scan(&n.Node, &n.Incarnation, &n.masters, &n.epoch)
		return n, err
	}).NewRowIter(rows, err).AsList()
	if err != nil {
		return nil, err
	}
	connected, err := k.connectedProcesses(ctx, len(nodes) > 0)
	for _, p := range slices.Concat(members, connected) {
		if p != CommandProcess && !slices.ContainsFunc(nodes, func(n node) bool { return n.Incarnation == p.Incarnation }) {
			nodes = append(nodes, node{Process: p})
		}
	}
	return nodes, err
}

// connectedProcesses returns the other processes that use the database. SQLite only reveals whether there are any, so they are taken to be
// the nodes that report, if some do.
func (k *Keyring) connectedProcesses(ctx context.Context, hasReports bool) ([]ownership.Process, error) {
	if k.db.Kind() == "postgres" {
		return k.db.Pool.ConnectedProcesses(ctx)
	}
	if hasReports {
		return nil, nil
	}
	others, err := k.db.Pool.OtherNodes(ctx)
	if err != nil || len(others) == 0 {
		return nil, err
	}
	return []ownership.Process{{Node: "the process that has the SQLite file open"}}, nil
}

// CheckNodes returns an error that wraps ErrNodesNotReady and names the nodes, unless every running node has the last master key.
//
// The database reveals all nodes on Postgres, and a single node on SQLite. members adds the nodes that etcd lists, and may be nil.
func (k *Keyring) CheckNodes(ctx context.Context, members []ownership.Process) error {
	nodes, err := k.runningNodes(ctx, members)
	if err != nil {
		return k.db.WrapError(err)
	}
	master := k.Masters().Last()
	var problems []string
	for _, n := range nodes {
		switch {
		case n.masters == "":
			problems = append(problems, n.Node+" has no --store-key-file or is not responding")
		case !slices.Contains(strings.Split(n.masters, ", "), string(master)):
			problems = append(problems, fmt.Sprintf("%s lacks master key %s (it has %s)", n.Node, master, n.masters))
		}
	}
	if len(problems) > 0 {
		return fmt.Errorf("%w: %s", ErrNodesNotReady, strings.Join(problems, "; "))
	}
	return nil
}

// AwaitNodes waits until every running node has confirmed the mode that SetMode has set, and all writes in the former mode have ended. A
// node that was killed delays this by up to 15 s. If ctx ends first, the error names the nodes that haven't confirmed.
//
// members returns the nodes that etcd lists, as for CheckNodes. It may be nil.
func (k *Keyring) AwaitNodes(ctx context.Context, members func(context.Context) ([]ownership.Process, error)) error {
	epoch := k.State().Epoch
	var waiting []string
	err := await(ctx, func() (done bool, err error) {
		var listed []ownership.Process
		if members != nil {
			if listed, err = members(ctx); err != nil {
				return false, err
			}
		}
		nodes, err := k.runningNodes(ctx, listed)
		if err != nil {
			return false, k.db.WrapError(err)
		}
		waiting = nil
		for _, n := range nodes {
			if n.masters == "" || n.epoch < epoch {
				waiting = append(waiting, n.Node)
			}
		}
		return len(waiting) == 0, nil
	})
	if err != nil && ctx.Err() != nil && len(waiting) > 0 {
		return fmt.Errorf("%w: no confirmation from %s: %w", ErrNodesNotReady, strings.Join(waiting, ", "), ctx.Err())
	}
	if err != nil {
		return err
	}
	return k.db.WrapError(k.awaitTransactions(ctx))
}

// awaitTransactions waits for the transactions that are open now. A Write may have ended before the transaction around it commits, and a
// statement that its caller has given up on may still be running.
func (k *Keyring) awaitTransactions(ctx context.Context) error {
	if k.db.Kind() == "sqlite" {
		return k.db.DoTxn(ctx, nil, func(context.Context) error { return nil }) // there is one writer at a time
	}
	var start time.Time
	if err := k.db.QueryRow(ctx, "SELECT clock_timestamp()").Scan(&start); err != nil {
		return err
	}
	return await(ctx, func() (done bool, err error) {
		err = k.db.QueryRow(ctx, `SELECT count(*) = 0 FROM pg_stat_activity
			WHERE datname = current_database() AND application_name LIKE 'sm1 %' AND xact_start < $1`, start).Scan(&done)
		return done, err
	})
}

// await calls check until it reports success, fails, or ctx ends.
func await(ctx context.Context, check func() (done bool, err error)) error {
	for {
		if done, err := check(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(awaitInterval):
		}
	}
}
