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
	readEvery = 50 * time.Millisecond // of one cliente
)

// reads are what callers ask of a cliente: what is said then decides whether a message goes out.
var reads = []string{"/status", "/api/session-manager/sessions/sender_%d", "/qr-code", "/qr", "/api/whatsapp/%d/status"}

// ownerSilent takes an owner away, by SIGSTOP, SIGKILL and SIGTERM in turn, while all of its clientes
// are asked for at the other nodes, and at itself once it is back. They are paired, and no answer may say
// otherwise.
func ownerSilent(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	b := &readings{kinds: make(map[string]int), resumed: make(map[string]time.Time)}
	for round := range fx.Opts.Rounds {
		victim, its, err := fx.Busiest(ctx)
		if err != nil {
			return err
		}
		reading, stop := context.WithCancel(ctx)
		var readers errgroup.Group
		for n, c := range its {
			readers.Go(func() error { b.read(reading, fx, c, n); return nil })
		}
		err = takeAway(ctx, fx, r, b, victim, its, round)
		stop()
		_ = readers.Wait() // returns none
		if err != nil {
			return err
		}
	}
	r.Record("rounds", float64(fx.Opts.Rounds), "")
	b.sum(r)
	return fx.Finish(ctx, r, l, -1, -1, -1)
}

// takeAway takes a node away until its clientes have logged in elsewhere, and brings it back.
func takeAway(ctx context.Context, fx *harness.Fixture, r *harness.Result, b *readings, victim *cluster.Node, its []ownership.Cliente,
	round int) error {
	if err := testkit.Sleep(ctx, time.Second); err != nil { // of reads before
		return err
	}
	begun := time.Now()
	back := victim.Process.Start
	switch round % 3 {
	case 0:
		back = func(context.Context) error { return b.resume(victim) }
		if err := b.pause(victim); err != nil {
			return err
		}
	case 1:
		victim.Kill()
	default:
		ending, cancel := context.WithTimeout(ctx, harness.RecoveryTimeout)
		defer cancel()
		if _, err := victim.Terminate(ending); err != nil {
			return err
		}
	}
	waiting, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	for _, c := range its {
		if _, err := fx.Timeline.AwaitLogin(waiting, c, begun); err != nil {
			_ = back(ctx)
			return fmt.Errorf("cliente %s was not taken over: %w", c, err)
		}
	}
	fx.Opts.Logf("round %d: %s, with %d clientes, was away; all are back after %v", round+1, victim.Name(), len(its),
		time.Since(begun).Round(time.Millisecond))
	if err := back(ctx); err != nil {
		return err
	}
	return fx.AwaitRejoin(ctx, victim, r)
}

// readings are what was answered to reads.
type readings struct {
	mu    sync.Mutex // guards what follows
	waits []time.Duration
	wrong []string
	kinds map[string]int // of answers other than 200 and 409
	// resumed says of each node that was paused when it went on; the zero time stands for one that is paused still.
	resumed map[string]time.Time
}

func (b *readings) pause(n *cluster.Node) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.resumed[n.Name()] = time.Time{}
	return n.Pause()
}

func (b *readings) resume(n *cluster.Node) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.resumed[n.Name()] = time.Now()
	return n.Resume()
}

// stoodStill reports whether a node was paused while a request that began then waited for its answer. The node
// gives that answer once it goes on, but the caller has given up by then, or its balancer has asked another node:
// what the answer says must be right, how late it is says nothing.
func (b *readings) stoodStill(node string, begun time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	resumed, paused := b.resumed[node]
	return paused && (resumed.IsZero() || begun.Before(resumed))
}

// read asks for a cliente again and again, each time another route at another node.
func (b *readings) read(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, n int) {
	for ; testkit.Sleep(ctx, readEvery) == nil; n++ {
		nodes := slices.DeleteFunc(fx.Nodes(), func(n *cluster.Node) bool { return !n.Running() })
		route := reads[n%len(reads)]
		path := strings.ReplaceAll(route, "%d", c.String())
		begun := time.Now()
		asked := nodes[n%len(nodes)]
		status, body, err := harness.Get(ctx, asked.URL()+path, c)
		if ctx.Err() != nil {
			return
		}
		took := time.Since(begun)
		b.book(reading{route: route, path: path, status: status, body: body, err: err, took: took, late: b.stoodStill(asked.Name(), begun)})
	}
}

// reading is one answer, or why there was none.
type reading struct {
	route, path string
	status      int
	body        []byte
	err         error
	took        time.Duration
	late        bool // the node that was asked stood still meanwhile
}

func (b *readings) book(a reading) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case a.err != nil: // of a node that is paused, or has died: whoever asks goes to another
		b.kinds["no answer"]++
		return
	case a.status == http.StatusServiceUnavailable:
		b.kinds["503"]++
	case unpaired(a.status, a.body):
		b.wrong = append(b.wrong, fmt.Sprintf("%s GET %s: %d %.300s", time.Now().Format("15:04:05.000"), a.path, a.status, a.body))
	case a.status != http.StatusOK && a.status != http.StatusConflict:
		b.kinds[fmt.Sprintf("%d of %s", a.status, a.route)]++
	}
	if a.late {
		b.kinds["answer of a node that had stood still"]++
		return
	}
	b.waits = append(b.waits, a.took)
}

// unpaired says whether an answer tells a caller that the cliente has never been paired, or is about to
// be paired again.
func unpaired(status int, body []byte) bool {
	var said struct {
		State, Status string
		CurrentState  string  `json:"current_state"`
		Phone         *string `json:"phone_number"`
		Instance      string  `json:"instance_id"`
		NeedsQR       bool    `json:"needs_qr"`
	}
	if status == http.StatusNotFound {
		return true
	}
	if err := json.Unmarshal(body, &said); err != nil {
		return false
	}
	for _, state := range []string{said.State, said.Status, said.CurrentState} {
		switch state {
		case "INITIALIZING", "QR_REQUIRED", "NOT_INITIALIZED", "init", "qr_required":
			return true
		}
	}
	return said.NeedsQR || status == http.StatusOK && said.Instance != "" && said.Phone == nil
}

func (b *readings) sum(r *harness.Result) {
	r.Record("answers", float64(len(b.waits)), "")
	r.RequireZero("answers that take a paired cliente for an unpaired one", len(b.wrong))
	r.NoteAll("wrong: %s", b.wrong)
	r.RecordDurations("answer", b.waits, 0, 0, harness.ReadTimeout)
	for _, kind := range harness.SortedKeys(b.kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("%d × %s", b.kinds[kind], kind))
	}
}
