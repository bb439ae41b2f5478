package growth

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/load"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/node/ownership"
)

// Scale measures the cost of a request as the number of nodes grows. All nodes share one machine, so it measures their
// total CPU time rather than throughput.
type Scale struct {
	Nodes       []int         `default:"1,2,4,8" help:"Cluster sizes to measure."`
	Clientes    int           `default:"64" help:"Total number of accounts in each cluster."`
	Connections int           `default:"32" help:"Concurrent keep-alive connections, spread over the nodes."`
	For         time.Duration `default:"3s" help:"Duration of the GET /status load per cluster size and round."`
	Texts       int           `default:"640" help:"Messages to send per round, spread over the nodes."`
	Crowds      []int         `default:"100,300,1000,3000,10000" help:"Account counts to measure on a three-node cluster, in ascending order."`
}

// Name implements [measure.Scenario].
func (s *Scale) Name() string { return "scale" }

// About implements [measure.Scenario].
func (s *Scale) About() string {
	return "Total CPU per status request and per sent message as the number of nodes grows, and the memory and latency of three " +
		"nodes as the number of accounts grows."
}

const (
	pairConcurrency = 8
	friend          = "5491122220000" // the phone that all accounts write to
	startTimeout    = 3 * time.Minute
)

// Run implements [measure.Scenario].
func (s *Scale) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *s
	if env.Quick {
		o.Nodes, o.Clientes, o.For, o.Texts = []int{1, 3}, min(o.Clientes, 12), min(o.For, 500*time.Millisecond), min(o.Texts, 60)
		o.Crowds = []int{50, 150}
	}
	status := report.Series{Name: "GET /status"}
	text := report.Series{Name: "POST /send"}
	for i, nodes := range o.Nodes {
		env.Step(i, len(o.Nodes)+len(o.Crowds), fmt.Sprintf("%d nodes", nodes))
		perStatus, perText, err := o.measureSize(ctx, env, nodes)
		if err != nil {
			return fmt.Errorf("%d nodes: %w", nodes, err)
		}
		into.Record(fmt.Sprintf("%d nodes: CPU per status request, total of all nodes", nodes), "us", perStatus...)
		into.Record(fmt.Sprintf("%d nodes: CPU per sent message, total of all nodes", nodes), "us", perText...)
		status.X, status.Y = append(status.X, float64(nodes)), append(status.Y, report.Figure{Values: perStatus}.Median())
		text.X, text.Y = append(text.X, float64(nodes)), append(text.Y, report.Figure{Values: perText}.Median())
	}
	into.Plots = append(into.Plots,
		report.Plot{File: "scale-status.svg", Title: "CPU per status request, total of all nodes", X: "nodes", Y: "µs", LogX: true,
			Series: []report.Series{status}},
		report.Plot{File: "scale-send.svg", Title: "CPU per sent message, total of all nodes", X: "nodes", Y: "µs", LogX: true,
			Series: []report.Series{text}})
	into.Notes = append(into.Notes,
		"Requests are spread over all n nodes, so (n-1)/n of them are forwarded. The totals include the CPU time of forwarding.")
	return o.measureCrowds(ctx, env, into)
}

// measureSize measures a cluster of the given size. It returns µs of CPU, with one value per round.
func (s *Scale) measureSize(ctx context.Context, env measure.Env, nodes int) (perStatus, perText []float64, err error) {
	c, err := cluster.Start(ctx, cluster.Options{
		Nodes: nodes, BinDir: env.BinDir, Dir: filepath.Join(env.Dir, fmt.Sprint("nodes", nodes)),
		Store: cluster.Postgres, Emulator: true, FewPrekeys: true, Log: env.Log})
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	accounts, err := s.pairAccounts(ctx, c)
	if err != nil {
		return nil, nil, err
	}
	var addresses []string
	var pids []int
	for _, n := range c.Nodes() {
		addresses, pids = append(addresses, strings.TrimPrefix(n.URL(), "http://")), append(pids, n.PID())
	}
	requests := make([][]byte, len(accounts))
	for i, account := range accounts {
		requests[i] = load.Request("GET", "/status", nil, "X-Cliente-Id", account.String())
	}
	for round := range env.Rounds {
		spent, n, err := cpuCost(pids, func() (int, error) {
			r, err := load.Run(ctx, load.Options{Addresses: addresses, Connections: s.Connections, For: s.For,
				Next: func(connection, n int) []byte { return requests[(connection*7+n)%len(requests)] }})
			if err != nil {
				return 0, err
			}
			return r.Succeeded(), r.Check()
		})
		if err != nil {
			return nil, nil, err
		}
		perStatus = append(perStatus, spent/float64(n))
		spent, n, err = cpuCost(pids, func() (int, error) { return s.Texts, s.send(ctx, c, accounts, round) })
		if err != nil {
			return nil, nil, err
		}
		perText = append(perText, spent/float64(n))
	}
	_, err = c.CheckReferee(ctx)
	return perStatus, perText, err
}

// pairAccounts waits until the ring is complete, and pairs the accounts.
func (s *Scale) pairAccounts(ctx context.Context, c *cluster.Cluster) ([]ownership.Cliente, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("timed out after %v", startTimeout))
	defer cancel()
	for _, n := range c.Nodes() {
		for _, other := range c.Nodes() {
			if err := n.Client().WaitMember(ctx, other.Name(), true); err != nil {
				return nil, err
			}
		}
	}
	if _, err := c.Emulator.AddPhone(ctx, friend, "Friend"); err != nil {
		return nil, err
	}
	accounts := make([]ownership.Cliente, s.Clientes)
	g, pairing := errgroup.WithContext(ctx)
	g.SetLimit(pairConcurrency)
	for i := range accounts {
		accounts[i] = ownership.Cliente(100 + i)
		g.Go(func() error {
			_, err := c.Pair(pairing, accounts[i], cluster.NumberOf(accounts[i]))
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return accounts, s.send(ctx, c, accounts, -1) // warm up: an account's first text has to fetch keys
}

// send sends texts from all accounts, rotating over the nodes.
func (s *Scale) send(ctx context.Context, c *cluster.Cluster, accounts []ownership.Cliente, round int) error {
	g, ctx := errgroup.WithContext(ctx)
	nodes := c.Nodes()
	for i, account := range accounts {
		g.Go(func() error {
			for n := i; n < s.Texts; n += len(accounts) {
				text := fmt.Sprintf("%s-%d-%d", account, round, n)
				if _, err := nodes[n%len(nodes)].Client().Send(ctx, account, cluster.Message{To: friend, Text: text, Key: text}); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return g.Wait()
}

// cpuCost runs work, and returns the processes' CPU time in µs and the number of operations that work reports.
func cpuCost(pids []int, work func() (int, error)) (micros float64, done int, err error) {
	before, err := process.CPU(pids...)
	if err != nil {
		return 0, 0, err
	}
	if done, err = work(); err != nil {
		return 0, 0, err
	}
	after, err := process.CPU(pids...)
	return float64((after - before).Microseconds()), done, err
}
