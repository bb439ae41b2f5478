package growth

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/load"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/node/ownership"
)

const (
	crowdNodes        = 3
	crowdTimeout      = 10 * time.Minute // for all sessions of one size to connect
	crowdPollInterval = 200 * time.Millisecond
	crowdSettleTime   = 2 * time.Second // lets the work that follows logins finish
)

// measureCrowds adds accounts to one cluster in steps, and records the resource usage at each size.
func (s *Scale) measureCrowds(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	c, err := cluster.Start(ctx, cluster.Options{
		Nodes: crowdNodes, BinDir: env.BinDir, Dir: filepath.Join(env.Dir, "crowds"),
		Store: cluster.Postgres, Emulator: true, FewPrekeys: true, Log: env.Log,
		NodeArgs: []string{"--start-rate", "0"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	memory, status := report.Series{Name: "memory per node"}, report.Series{Name: "GET /status latency median"}
	seeded := 0
	for i, n := range s.Crowds {
		env.Step(len(s.Nodes)+i, len(s.Nodes)+len(s.Crowds), fmt.Sprintf("%d accounts", n))
		if err := testbed.Seed(ctx, c.Emulator, c.Store.URL(), ownership.Cliente(seeded+1), n-seeded); err != nil {
			return err
		}
		seeded = n
		crowd, err := s.measureCrowd(ctx, c, n)
		if err != nil {
			return fmt.Errorf("%d accounts: %w", n, err)
		}
		prefix := fmt.Sprintf("%d accounts on %d nodes: ", n, crowdNodes)
		into.Record(prefix+"nodes that own accounts", "", float64(crowd.owners))
		into.Record(prefix+"accounts on the most loaded node, relative to the mean", "x", crowd.fullest)
		into.Record(prefix+"etcd keys", "", float64(crowd.keys))
		into.Record(prefix+"memory per node", "MB", crowd.memory)
		into.Record(prefix+"GET /status latency median, sequential requests to any node", "us", crowd.status)
		memory.X, memory.Y = append(memory.X, float64(n)), append(memory.Y, crowd.memory)
		status.X, status.Y = append(status.X, float64(n)), append(status.Y, crowd.status)
	}
	into.Plots = append(into.Plots,
		report.Plot{File: "scale-memory.svg", Title: "Memory per node in a three-node cluster", X: "accounts", Y: "MB", LogX: true,
			Series: []report.Series{memory}},
		report.Plot{File: "scale-clientes.svg", Title: "GET /status: median latency, sequential requests", X: "accounts", Y: "µs", LogX: true,
			Series: []report.Series{status}})
	_, err = c.CheckReferee(ctx)
	return err
}

// crowd is the resource usage at one number of accounts.
type crowd struct {
	owners, keys            int
	fullest, memory, status float64 // multiple of the mean; MB; µs
}

func (s *Scale) measureCrowd(ctx context.Context, c *cluster.Cluster, n int) (w crowd, err error) {
	info, err := awaitConnected(ctx, c, n)
	if err != nil {
		return w, err
	}
	var addresses []string
	for _, node := range info.Nodes {
		if node.Owned > 0 {
			w.owners++
		}
		w.fullest = max(w.fullest, float64(node.Owned)*crowdNodes/float64(n))
	}
	for _, node := range c.Nodes() {
		resident, err := process.Resident(node.PID())
		if err != nil {
			return w, err
		}
		w.memory += float64(resident) / 1e6 / crowdNodes
		addresses = append(addresses, strings.TrimPrefix(node.URL(), "http://"))
	}
	if w.keys, err = countKeys(ctx, c.Etcd[0].Endpoint()); err != nil {
		return w, err
	}
	// Use a single connection, so that the latency includes no queueing.
	for i := range addresses {
		r, err := load.Run(ctx, load.Options{Addresses: addresses[i : i+1], Connections: 1, For: s.For / crowdNodes, Next: func(_, k int) []byte {
			// a prime stride spreads over all accounts
			return load.Request(http.MethodGet, "/status", nil, "X-Cliente-Id", fmt.Sprint(1+k*7919%n))
		}})
		if err = errors.Join(err, r.Check()); err != nil {
			return w, err
		}
		w.status += float64(r.Quantile(0.5).Nanoseconds()) / 1e3 / crowdNodes
	}
	return w, nil
}

// awaitConnected waits until all sessions are connected and have settled.
func awaitConnected(ctx context.Context, c *cluster.Cluster, n int) (info cluster.Info, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, crowdTimeout, fmt.Errorf("timed out after %v", crowdTimeout))
	defer cancel()
	err = testkit.AwaitEvery(ctx, crowdPollInterval, "all sessions connected", func(ctx context.Context) (bool, string, error) {
		stats, err := c.Emulator.Stats(ctx)
		if err != nil {
			return false, err.Error(), nil
		}
		if info, err = c.Client().ClusterInfo(ctx); err != nil {
			return false, err.Error(), nil
		}
		owned := 0
		for _, node := range info.Nodes {
			owned += node.Owned
		}
		return owned == n && int(stats.Connected) == n, fmt.Sprintf("%d owned, %d connected", owned, stats.Connected), nil
	})
	if err != nil {
		return info, err
	}
	return info, testkit.Sleep(ctx, crowdSettleTime)
}

// countKeys counts all keys in etcd through its HTTP gateway.
func countKeys(ctx context.Context, endpoint string) (int, error) {
	all := base64.StdEncoding.EncodeToString([]byte{0}) // selects the whole key range
	body := fmt.Sprintf(`{"key":%q,"range_end":%q,"count_only":true}`, all, all)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+endpoint+"/v3/kv/range", bytes.NewReader([]byte(body)))
	if err != nil {
		return 0, err
	}
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	var out struct {
		Count int `json:"count,string"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&out); err != nil {
		return 0, fmt.Errorf("%s: %w", resp.Status, err)
	}
	return out.Count, nil
}
