package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"session-manager/bench/emulator/control"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
)

// Process is one process of the cluster.
type Process = process.Process

// ErrNotRunning means that a process has exited or was never started.
var ErrNotRunning = process.ErrNotRunning

// startTimeout limits the start of one process. It allows for a busy machine.
const startTimeout = 3 * time.Minute

var errClosed = errors.New("cluster is closed")

// Cluster is a running cluster.
type Cluster struct {
	// Emulator controls the emulator. It is nil if the cluster has none.
	Emulator *control.Client
	// EmulatorProcess is the emulator's process. The emulator keeps its state in memory, so a restart loses all phones.
	EmulatorProcess *Process
	// Etcd lists the etcd members. It is empty if etcd is embedded.
	Etcd []*Etcd
	// Store is the cluster's database.
	Store *Store

	o           Options
	dir         string
	ownsDir     bool // Close removes dir
	emulatorURL string
	about       control.About

	mu        sync.Mutex // guards the fields below
	nodes     []*Node    // sorted by name
	processes []*Process // all processes, in the order they were created
	ports     []*ports.Port
	closed    bool
}

// Start starts etcd, the store and the emulator, and then all nodes concurrently. It returns when every node is ready.
// If it fails, it leaves nothing running.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	if err := o.setDefaults(); err != nil {
		return nil, err
	}
	c := &Cluster{o: o, dir: o.Dir}
	if err := c.start(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) error {
	if c.dir == "" {
		dir, err := os.MkdirTemp("", "cluster-")
		if err != nil {
			return err
		}
		c.dir, c.ownsDir = dir, true
	}
	if err := os.MkdirAll(c.dir, 0o755); err != nil {
		return err
	}
	steps := []func(context.Context) error{c.startStore}
	if !c.o.Embedded {
		steps = append(steps, c.startEtcd)
	}
	if c.o.Emulator {
		steps = append(steps, c.startEmulator)
	}
	if err := runConcurrently(ctx, steps...); err != nil {
		return err
	}
	if c.o.Store == Patroni {
		if err := c.startPatroni(ctx); err != nil {
			return err
		}
	}
	steps = nil
	for range c.o.Nodes {
		n, err := c.newNode()
		if err != nil {
			return err
		}
		steps = append(steps, n.Start)
	}
	return runConcurrently(ctx, steps...)
}

// runConcurrently runs the steps concurrently, with a limit of startTimeout, and joins their errors.
func runConcurrently(ctx context.Context, steps ...func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("waited %v", startTimeout))
	defer cancel()
	errs := make([]error, len(steps))
	var wg sync.WaitGroup
	for i, step := range steps {
		wg.Go(func() { errs[i] = step(ctx) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// freeAddr returns an address on host with a port that stays reserved until Close, so that a restarted process can
// listen there again. The port is reserved on this machine's loopback interface, even if host is in another network
// namespace.
func (c *Cluster) freeAddr(host string) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return "", errClosed
	}
	p, err := ports.Reserve(ports.Loopback)
	if err != nil {
		return "", err
	}
	c.ports = append(c.ports, p)
	return net.JoinHostPort(host, strconv.Itoa(p.Number())), nil
}

// Dir returns the directory that holds data and logs.
func (c *Cluster) Dir() string { return c.dir }

// Nodes returns all nodes, running or not, in the order they were added.
func (c *Cluster) Nodes() []*Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// Node returns the node with the given name, or nil.
func (c *Cluster) Node(name string) *Node {
	for _, n := range c.Nodes() {
		if n.Name() == name {
			return n
		}
	}
	return nil
}

// AddNode starts another node and waits until it is ready.
func (c *Cluster) AddNode(ctx context.Context) (*Node, error) {
	n, err := c.newNode()
	if err != nil {
		return nil, err
	}
	return n, runConcurrently(ctx, n.Start)
}

// AddClone is like AddNode, but the new node gets a copy of the original's data directory, and its name as an extra argument.
func (c *Cluster) AddClone(ctx context.Context, original *Node) (*Node, error) {
	n, err := c.newNode()
	if err != nil {
		return nil, err
	}
	if err := os.CopyFS(n.data, os.DirFS(original.data)); err != nil {
		return nil, err
	}

	n.SetExtraArgs("--node-name", original.Name())
	return n, runConcurrently(ctx, n.Start)
}

// newProcess creates a process and registers it for Close. A relative program is in BinDir.
func (c *Cluster) newProcess(name string, at Place, program string, args []string,
	ready func(context.Context, string) (bool, error),
) (*Process, error) {
	if !filepath.IsAbs(program) {
		program = filepath.Join(c.o.BinDir, program)
	}
	p := process.New(process.Spec{
		Name: name, Enter: at.Enter, Path: program, Args: args,
		Log: filepath.Join(c.dir, name+".log"), Ready: ready, Trace: c.o.Log,
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errClosed
	}
	c.processes = append(c.processes, p)
	return p, nil
}

// PIDs returns the IDs of all running processes, except the database server.
func (c *Cluster) PIDs() []int {
	c.mu.Lock()
	defer c.mu.Unlock()
	var pids []int
	for _, p := range c.processes {
		if p.Running() {
			pids = append(pids, p.PID())
		}
	}
	return pids
}

// Close kills all processes, waits for them, and removes the directory if Start created it. The error lists what it
// could not stop or remove. Close may be called more than once.
func (c *Cluster) Close() error {
	c.mu.Lock()
	c.closed = true
	processes, reserved := slices.Clone(c.processes), c.ports
	c.ports = nil
	c.mu.Unlock()
	// Kill the nodes before their dependencies, so that their logs don't end with errors.
	var errs []error
	for _, p := range slices.Backward(processes) {
		p.Kill()
		if !p.GroupGone() {
			errs = append(errs, fmt.Errorf("%s left children in process group %d", p.Name(), p.PID()))
		}
	}
	if c.Emulator != nil {
		c.Emulator.Close()
	}
	if c.Store != nil {
		c.Store.close()
	}
	for _, p := range reserved {
		p.Close()
	}
	if c.ownsDir {
		errs = append(errs, os.RemoveAll(c.dir))
	}
	return errors.Join(errs...)
}

// Tails returns the end of every node's log, for a failing test to print.
func (c *Cluster) Tails() string {
	var text string
	for _, n := range c.Nodes() {
		text += n.Tail() + "\n"
	}
	return text
}
