package nemesis

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// machine is a network namespace with three services. Each method that breaks it takes a function, and repairs the damage when that
// function returns, so faults can be nested and can overlap.
type machine struct {
	name     string
	network  *harness.Network
	node     *cluster.Process
	etcd     *cluster.Process
	database *cluster.Member
	tables   atomic.Int32 // nft tables used so far

	mu   sync.Mutex               // guards held, and keeps a service from starting while a fault takes hold of it
	held map[*cluster.Process]int // number of faults that keep each service down
}

func machinesOf(fx *harness.Fixture) (all []*machine) {
	for i, n := range fx.Nodes() {
		all = append(all, &machine{name: n.Name(), network: fx.Network, node: n.Process, etcd: fx.Etcd[i].Process,
			database: fx.Store.Members[i], held: make(map[*cluster.Process]int)})
	}
	return all
}

func (m *machine) services() []*cluster.Process {
	return []*cluster.Process{m.node, m.etcd, m.database.Process}
}

// restart starts the services that have exited, as systemd would, unless a fault keeps them down.
func (m *machine) restart(ctx context.Context, logf func(string, ...any)) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range m.services() {
		if m.held[p] == 0 && !p.Running() {
			code, _ := p.Wait(ctx) // returns immediately
			logf("starting %s after exit code %d", p.Name(), code)
			err = errors.Join(err, p.Launch())
		}
	}
	return err
}

func (m *machine) hold(p *cluster.Process, change int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.held[p] += change
}

// kill kills services and keeps them down.
func (m *machine) kill(during func() error, services ...*cluster.Process) error {
	for _, p := range services {
		m.hold(p, 1)
		defer m.hold(p, -1)
		p.Kill()
	}
	return during()
}

// drop applies nft rules to outgoing and incoming packets. The machine's own services still reach each other.
func (m *machine) drop(ctx context.Context, during func() error, out, in string) error {
	table := fmt.Sprint("fault", m.tables.Add(1))
	if err := m.network.DropInTable(ctx, m.name, table, []string{"oif lo accept", out}, []string{"iif lo accept", in}); err != nil {
		return err
	}

	err := during()
	return errors.Join(err, m.network.DropInTable(context.WithoutCancel(ctx), m.name, table, nil, nil))
}

// powerOff kills all services without closing their connections. Unlike a real power loss, it keeps writes that weren't synced to disk.
func (m *machine) powerOff(ctx context.Context, during func() error) error {
	return m.drop(ctx, func() error { return m.kill(during, m.services()...) }, "drop", "drop")
}

// pause suspends the services' processes whose command line contains match. Overlapping pauses of a process end with the first of them.
func pause(during func() error, match string, services ...*cluster.Process) error {
	paused := 0
	for _, p := range services {
		paused += len(p.SignalTree(syscall.SIGSTOP, match))
		defer p.SignalTree(syscall.SIGCONT, match)
	}
	if paused == 0 {
		return errNoEffect
	}
	return during()
}
