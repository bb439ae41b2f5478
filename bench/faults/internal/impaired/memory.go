package impaired

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

const (
	// memoryLimit leaves a node room for about 150 accounts.
	memoryLimit = 100 << 20
	// In a container, the crash watcher and the code that is in use count toward the limit too.
	watcherMemory = 11 << 20
	codeMemory    = 32 << 20
)

// shortOfMemory kills all nodes but one, which can't hold all accounts. It must survive, keep the accounts that it has, and report the
// others, which must start when the nodes return.
func shortOfMemory(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	survivor := fx.Nodes()[0]
	others := fx.Nodes()[1:]

	group := &fakeCgroup{node: survivor, dir: filepath.Join(fx.Dir(), "cgroup")}
	if err := group.create(fx.Opts.BinDir); err != nil {
		return err
	}
	if err := survivor.Restart(ctx); err != nil {
		return err
	}

	fx.OnRepair(func(context.Context) error { return os.Remove(filepath.Join(group.dir, "memory.max")) })

	ctx, cancel := context.WithCancelCause(ctx)
	var enforcer sync.WaitGroup
	enforcer.Go(func() { cancel(group.enforce(ctx)) })
	defer enforcer.Wait()
	defer cancel(nil)

	for _, n := range others {
		n.Kill()
	}
	if err := awaitFinding(ctx, fx, r, survivor, finding{"memory", []string{"100 MiB", "takes no more accounts"}}); err != nil {
		return err
	}
	err := await(ctx, "the waiting accounts to be reported", func(ctx context.Context) (bool, string, error) {
		info, err := survivor.Client().ClusterInfo(ctx)
		troubles := fmt.Sprint(info.Troubles, err)
		return strings.Contains(troubles, "no node has room for"), troubles, nil
	})
	if err != nil {
		return err
	}

	full := time.Now()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	stats, err := fx.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	r.Record("accounts online on the full node", float64(stats.Connected), "")
	r.RequireZero("accounts short of the node's own share", max(len(fx.Accounts)/harness.NodeCount-int(stats.Connected), 0))
	r.RequireZero("accounts disconnected by the full node", len(fx.Timeline.Gaps(fx.Accounts, full, time.Now())))

	for _, n := range others {
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	err = await(ctx, "the waiting accounts to start without a request", func(ctx context.Context) (bool, string, error) {
		stats, err := fx.Emulator.Stats(ctx)
		return int(stats.Connected) == len(fx.Accounts), fmt.Sprint(stats.Connected, " online"), err
	})
	if err != nil {
		return err
	}

	err = requireService(ctx, fx, r)
	r.Record("peak memory", float64(group.peak.Load()>>20), "MiB")
	return errors.Join(err, context.Cause(ctx))
}

// fakeCgroup is a directory that a node sees as /sys/fs/cgroup. Unlike a real cgroup, it can be created inside a container too.
type fakeCgroup struct {
	node *cluster.Node
	dir  string
	peak atomic.Int64 // bytes
}

// create sets the limit for the node's next start.
func (g *fakeCgroup) create(binDir string) error {
	const script = `#!/bin/sh
exec unshare --mount sh -c 'mount --bind "$0" /sys/fs/cgroup && exec "$@"' %q %q "$@"
`
	launcher := filepath.Join(g.dir, "launch")
	g.node.SetProgram(launcher)

	return errors.Join(
		os.Mkdir(g.dir, 0o755),
		os.WriteFile(launcher, fmt.Appendf(nil, script, g.dir, filepath.Join(cmp.Or(binDir, "bin"), "session-manager")), 0o755),
		os.WriteFile(filepath.Join(g.dir, "memory.max"), fmt.Appendln(nil, memoryLimit), 0o644),
	)
}

// enforce keeps memory.stat current until ctx is done. It returns an error where the kernel would kill the node.
func (g *fakeCgroup) enforce(ctx context.Context) error {
	stat := filepath.Join(g.dir, "memory.stat")

	for testkit.Sleep(ctx, 50*time.Millisecond) == nil {
		anonymous, _, err := process.Memory(g.node.PID())
		if err != nil {
			return err
		}
		anonymous += watcherMemory

		g.peak.Store(max(g.peak.Load(), anonymous+codeMemory))
		if g.peak.Load() > memoryLimit {
			return fmt.Errorf("%s ran out of memory", g.node.Name())
		}

		if err := os.WriteFile(stat+".new", fmt.Appendln(nil, "anon", anonymous), 0o644); err != nil {
			return err
		}
		if err := os.Rename(stat+".new", stat); err != nil {
			return err
		}
	}
	return nil
}
