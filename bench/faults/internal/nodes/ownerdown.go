package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	readInterval = 50 * time.Millisecond // per account
)

// readRoutes are the routes whose responses clients use to decide whether to send a message.
var readRoutes = []string{"/status", "/api/session-manager/sessions/sender_%d", "/qr-code", "/qr", "/api/whatsapp/%d/status"}

// ownerSilent takes down an owner with SIGSTOP, SIGKILL and SIGTERM in turn, while clients poll its accounts on the
// other nodes, and on the owner once it is back. No response may report the accounts as unpaired.
func ownerSilent(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	stats := &readStats{kinds: make(map[string]int), resumed: make(map[string]time.Time)}
	for round := range fx.Opts.Rounds {
		victim, owned, err := fx.Busiest(ctx)
		if err != nil {
			return err
		}
		readCtx, stop := context.WithCancel(ctx)
		var readers errgroup.Group
		for n, c := range owned {
			readers.Go(func() error { stats.read(readCtx, fx, c, n); return nil })
		}
		err = takeDown(ctx, fx, r, stats, victim, owned, round)
		stop()
		_ = readers.Wait() // the goroutines never fail
		if err != nil {
			return err
		}
	}
	r.Record("rounds", float64(fx.Opts.Rounds), "")
	stats.record(r)
	return fx.Finish(ctx, r, l, -1, -1, -1)
}

// takeDown takes a node down until its accounts have logged in elsewhere, and then brings it back.
func takeDown(ctx context.Context, fx *harness.Fixture, r *harness.Result, stats *readStats, victim *cluster.Node,
	owned []ownership.Cliente, round int) error {
	if err := testkit.Sleep(ctx, time.Second); err != nil { // let some reads happen first
		return err
	}
	start := time.Now()
	restore := victim.Process.Start
	switch round % 3 {
	case 0:
		restore = func(context.Context) error { return stats.resume(victim) }
		if err := stats.pause(victim); err != nil {
			return err
		}
	case 1:
		victim.Kill()
	default:
		stopCtx, cancel := context.WithTimeout(ctx, harness.RecoveryTimeout)
		defer cancel()
		if _, err := victim.Terminate(stopCtx); err != nil {
			return err
		}
	}
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	for _, c := range owned {
		if _, err := fx.Timeline.AwaitLogin(waitCtx, c, start); err != nil {
			_ = restore(ctx)
			return fmt.Errorf("account %s was not taken over: %w", c, err)
		}
	}
	fx.Opts.Logf("round %d: %s with %d accounts was down; all recovered after %v", round+1, victim.Name(), len(owned),
		time.Since(start).Round(time.Millisecond))
	if err := restore(ctx); err != nil {
		return err
	}
	return fx.AwaitRejoin(ctx, victim, r)
}

// readStats collects the responses to reads.
type readStats struct {
	mu    sync.Mutex // guards the fields below
	waits []time.Duration
	wrong []string
	kinds map[string]int // counts of responses other than 200 and 409
	// resumed holds the time at which each paused node was resumed, or the zero time while it is still paused.
	resumed map[string]time.Time
}

func (stats *readStats) pause(n *cluster.Node) error {
	stats.mu.Lock()
	defer stats.mu.Unlock()
	stats.resumed[n.Name()] = time.Time{}
	return n.Pause()
}

func (stats *readStats) resume(n *cluster.Node) error {
	stats.mu.Lock()
	defer stats.mu.Unlock()
	stats.resumed[n.Name()] = time.Now()
	return n.Resume()
}

// wasPaused reports whether a node was paused during a request that began at start. Such a response must be correct,
// but its latency is meaningless: by then the client has given up, or its balancer has tried another node.
func (stats *readStats) wasPaused(node string, start time.Time) bool {
	stats.mu.Lock()
	defer stats.mu.Unlock()
	resumed, paused := stats.resumed[node]
	return paused && (resumed.IsZero() || start.Before(resumed))
}

// read polls an account until ctx is done, rotating over routes and nodes.
func (stats *readStats) read(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, n int) {
	for ; testkit.Sleep(ctx, readInterval) == nil; n++ {
		nodes := slices.DeleteFunc(fx.Nodes(), func(n *cluster.Node) bool { return !n.Running() })
		route := readRoutes[n%len(readRoutes)]
		path := strings.ReplaceAll(route, "%d", c.String())
		start := time.Now()
		target := nodes[n%len(nodes)]
		status, body, err := harness.Get(ctx, target.URL()+path, c)
		if ctx.Err() != nil {
			return
		}
		took := time.Since(start)
		stats.add(readResult{route: route, path: path, status: status, body: body, err: err, took: took,
			paused: stats.wasPaused(target.Name(), start)})
	}
}

// readResult is the response to one read, or its error.
type readResult struct {
	route, path string
	status      int
	body        []byte
	err         error
	took        time.Duration
	paused      bool // the node was paused during the request
}

func (stats *readStats) add(a readResult) {
	stats.mu.Lock()
	defer stats.mu.Unlock()
	switch {
	case a.err != nil: // the node is paused or dead, and a client would try another
		stats.kinds["no response"]++
		return
	case a.status == http.StatusServiceUnavailable:
		stats.kinds["503"]++
	case unpaired(a.status, a.body):
		stats.wrong = append(stats.wrong, fmt.Sprintf("%s GET %s: %d %.300s", time.Now().Format("15:04:05.000"), a.path, a.status, a.body))
	case a.status != http.StatusOK && a.status != http.StatusConflict:
		stats.kinds[fmt.Sprintf("status %d from %s", a.status, a.route)]++
	}
	if a.paused {
		stats.kinds["response from a node that was paused"]++
		return
	}
	stats.waits = append(stats.waits, a.took)
}

// unpaired reports whether a response tells the client that the account has never been paired or must be paired again.
func unpaired(status int, body []byte) bool {
	var resp struct {
		State, Status string
		CurrentState  string  `json:"current_state"`
		Phone         *string `json:"phone_number"`
		Instance      string  `json:"instance_id"`
		NeedsQR       bool    `json:"needs_qr"`
	}
	if status == http.StatusNotFound {
		return true
	}
	if err := json.Unmarshal(body, &resp); err != nil {
		return false
	}
	for _, state := range []string{resp.State, resp.Status, resp.CurrentState} {
		switch state {
		case "INITIALIZING", "QR_REQUIRED", "NOT_INITIALIZED", "init", "qr_required":
			return true
		}
	}
	return resp.NeedsQR || status == http.StatusOK && resp.Instance != "" && resp.Phone == nil
}

func (stats *readStats) record(r *harness.Result) {
	r.Record("responses", float64(len(stats.waits)), "")
	r.RequireZero("paired accounts reported as unpaired", len(stats.wrong))
	r.NoteAll("reported as unpaired: %s", stats.wrong)
	r.RecordDurations("read latency", stats.waits, 0, 0, harness.ReadTimeout)
	for _, kind := range harness.SortedKeys(stats.kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", stats.kinds[kind], kind))
	}
}
