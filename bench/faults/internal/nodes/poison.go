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
	supervisorPause = time.Second // before a supervisor starts a node again
	supervisorPoll  = 20 * time.Millisecond
	quietAfter      = 10 * time.Second // without a death, and it is over
)

// deadly is a stanza on which a goroutine of whatsmeow's own panics. WhatsApp delivers it at each login
// until it is answered.
var deadly = stanza.Raw{
	Tag: "iq", Attrs: map[string]any{"type": "set", "from": "jid:s.whatsapp.net"}, Content: json.RawMessage(`[{"tag":"pair-success"}]`),
}

// poison has WhatsApp send one cliente what ends the process of its owner, and then kills nodes, of
// which nobody is to blame.
func poison(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	culprit := fx.Accounts[len(fx.Accounts)-1]
	fx.Accounts = fx.Accounts[:len(fx.Accounts)-1] // it is none of those who are to notice nothing
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	s := supervise(ctx, fx)
	begun := time.Now()
	if _, err := fx.Emulator.SendStanza(ctx, server.RawStanza{Number: cluster.NumberOf(culprit), Queue: true, Node: deadly}); err != nil {
		s.end()
		return err
	}
	s.awaitQuiet(ctx)
	deaths := s.end()
	fx.AwaitReady(ctx, r)
	r.Record("clientes of others", float64(len(fx.Accounts)), "")
	r.AtMost("processes that died", float64(deaths), "", 2)
	r.RecordDurations("gap of others", fx.Timeline.Gaps(fx.Accounts, begun, time.Now()), 1500*time.Millisecond, 3*time.Second, 0)
	resting, err := inState(ctx, fx, "ERROR", culprit)
	if err != nil {
		return err
	}
	r.AtMost("culprits that do not rest", float64(1-len(resting)), "", 0)
	if err := fx.KillRepeatedly(ctx, r); err != nil {
		return err
	}
	convicted, err := inState(ctx, fx, "ERROR", fx.Accounts...)
	if err != nil {
		return err
	}
	r.RequireZero("clientes that a kill convicted", len(convicted))
	r.NoteAll("at rest, and innocent: %s", convicted)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// inState returns those of some clientes that are in a state, and why.
func inState(ctx context.Context, fx *harness.Fixture, state string, of ...ownership.Cliente) (in []string, err error) {
	var mu sync.Mutex // guards in
	var g errgroup.Group
	g.SetLimit(16)
	for _, c := range of {
		g.Go(func() error {
			return testkit.Await(ctx, "the state of cliente "+c.String(), func(ctx context.Context) (bool, string, error) {
				s, err := fx.Balancer.Client().Status(ctx, c)
				if err != nil {
					return false, err.Error(), nil
				}
				if s.State == state {
					mu.Lock()
					defer mu.Unlock()
					in = append(in, fmt.Sprintf("cliente %s at %s", c, s.Owner))
				}
				return true, "", nil
			})
		})
	}
	err = g.Wait()
	slices.Sort(in)
	return in, err
}

// supervisor starts nodes again that have died, as whoever runs them does.
type supervisor struct {
	stop context.CancelFunc
	done sync.WaitGroup

	mu     sync.Mutex // guards what follows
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
				fx.Opts.Logf("%s has died: %s", n.Name(), harness.CrashReason(n))
				if testkit.Sleep(ctx, supervisorPause) != nil {
					return
				}
				if err := n.Start(ctx); err != nil {
					fx.ReportTrouble(err)
				}
			}
		})
	}
	return s
}

// awaitQuiet returns when nothing has died for quietAfter.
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

func (s *supervisor) end() (deaths int) {
	s.stop()
	s.done.Wait()
	return s.deaths
}
