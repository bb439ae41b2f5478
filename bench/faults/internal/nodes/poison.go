package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	restartDelay   = time.Second // delay before a dead node is restarted
	supervisorPoll = 20 * time.Millisecond
	quietAfter     = 10 * time.Second // the crashes are over after this long without one
)

// poisonStanza makes one of whatsmeow's own goroutines panic. WhatsApp redelivers it at each login until it is
// acknowledged.
var poisonStanza = stanza.Raw{
	Tag: "iq", Attrs: map[string]any{"type": "set", "from": "jid:s.whatsapp.net"}, Content: json.RawMessage(`[{"tag":"pair-success"}]`),
}

// poison sends one account a stanza that crashes its owner, and checks that the account is quarantined. It then kills
// nodes, and checks that those kills quarantine no other account.
func poison(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	culprit := fx.Accounts[len(fx.Accounts)-1]
	fx.Accounts = fx.Accounts[:len(fx.Accounts)-1] // exclude it from the load and the checks
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	s := supervise(ctx, fx)
	start := time.Now()
	raw := server.RawStanza{Number: cluster.NumberOf(culprit), Queue: true, Node: poisonStanza}
	if _, err := fx.Emulator.SendStanza(ctx, raw); err != nil {
		s.close()
		return err
	}
	s.awaitQuiet(ctx)
	deaths := s.close()
	fx.AwaitReady(ctx, r)
	r.Record("other accounts", float64(len(fx.Accounts)), "")
	r.AtMost("node crashes", float64(deaths), "", 2)
	r.RecordDurations("other accounts' downtime", fx.Timeline.Gaps(fx.Accounts, start, time.Now()), 1500*time.Millisecond, 3*time.Second, 0)
	quarantined, err := inState(ctx, fx, "ERROR", culprit)
	if err != nil {
		return err
	}
	r.AtMost("crashing accounts not quarantined", float64(1-len(quarantined)), "", 0)
	if err := fx.KillRepeatedly(ctx, r, harness.Immediately); err != nil {
		return err
	}
	wronglyQuarantined, err := inState(ctx, fx, "ERROR", fx.Accounts...)
	if err != nil {
		return err
	}
	r.RequireZero("accounts wrongly quarantined", len(wronglyQuarantined))
	r.NoteAll("wrongly quarantined: %s", wronglyQuarantined)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// inState describes those of the accounts that are in the given state, with their owners.
func inState(ctx context.Context, fx *harness.Fixture, state string, accounts ...ownership.Cliente) (matches []string, err error) {
	var mu sync.Mutex // guards matches
	var g errgroup.Group
	g.SetLimit(16)
	for _, c := range accounts {
		g.Go(func() error {
			return testkit.Await(ctx, "the state of account "+c.String(), func(ctx context.Context) (bool, string, error) {
				s, err := fx.Balancer.Client().Status(ctx, c)
				if err != nil {
					return false, err.Error(), nil
				}
				if s.State == state {
					mu.Lock()
					defer mu.Unlock()
					matches = append(matches, fmt.Sprintf("account %s on %s", c, s.Owner))
				}
				return true, "", nil
			})
		})
	}
	err = g.Wait()
	slices.Sort(matches)
	return matches, err
}

// supervisor restarts nodes that have died, as a service manager would.
type supervisor struct {
	stop context.CancelFunc
	done sync.WaitGroup

	mu     sync.Mutex // guards the fields below
	deaths int
	last   time.Time
}

func supervise(ctx context.Context, fx *harness.Fixture) *supervisor {
	ctx, stop := context.WithCancel(ctx)
	s := &supervisor{stop: stop, last: time.Now()}
	for _, n := range fx.Nodes() {
		s.done.Go(func() {
			for testkit.Sleep(ctx, supervisorPoll) == nil {
				if n.Running() {
					continue
				}
				s.mu.Lock()
				s.deaths++
				s.last = time.Now()
				s.mu.Unlock()
				fx.Opts.Logf("%s died: %s", n.Name(), harness.CrashReason(n))
				if testkit.Sleep(ctx, restartDelay) != nil {
					return
				}
				if err := n.Start(ctx); err != nil {
					fx.ReportError(err)
				}
			}
		})
	}
	return s
}

// awaitQuiet waits until no node has died for quietAfter.
func (s *supervisor) awaitQuiet(ctx context.Context) {
	for testkit.Sleep(ctx, supervisorPoll) == nil {
		s.mu.Lock()
		quiet := time.Since(s.last) > quietAfter
		s.mu.Unlock()
		if quiet {
			return
		}
	}
}

func (s *supervisor) close() (deaths int) {
	s.stop()
	s.done.Wait()
	return s.deaths
}
