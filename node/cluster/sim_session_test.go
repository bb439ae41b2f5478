package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/ownership"
)

// simUnpaired is an unpaired account. Its sessions end because it gets no requests.
const simUnpaired = simAccounts

// simSession is a session that the simulation checks for overlaps. It counts as running from its login until it has
// ended.
type simSession struct {
	account.Session
	sim  *simulation
	node *simNode
	hold *ownership.Hold
	ctx  context.Context
	stop context.CancelCauseFunc
	done chan struct{}
}

func (n *simNode) Start(hold *ownership.Hold) claims.Session {
	ctx, cancel := context.WithCancelCause(hold.Context())
	s := &simSession{sim: n.sim, node: n, hold: hold, ctx: ctx, stop: cancel, done: make(chan struct{})}
	n.sim.sessions.Go(func() { s.run(ctx) })
	return s
}

func (s *simSession) run(ctx context.Context) {
	defer close(s.done)
	select {
	case <-ctx.Done():
		return
	case <-time.After(50 * time.Millisecond): // time to log in
	}
	for s.node.isWhatsAppCut() { // retry the connection
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
	if s.hold.Check(time.Now()) != nil {
		return
	}
	s.sim.login(s)
	defer s.sim.logout(s)
	for ctx.Err() == nil && s.hold.Check(time.Now()) == nil {
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond): // time until the next send
		}
	}
	if s.node.crashed() {
		return
	}
	// Stopping takes a while, but less than Timing.Stop.
	time.Sleep(time.Duration(s.sim.chance.of(int(400*time.Millisecond), "end", s.hold.Token().String())))
}

func (s *simSession) Snapshot() account.Snapshot { return account.Snapshot{State: account.Ready} }
func (s *simSession) Wake()                      {}
func (s *simSession) Unpaired() bool             { return false }
func (s *simSession) Halted() bool               { return false }
func (s *simSession) HasOwnProxy() bool          { return false }
func (s *simSession) Linking() bool              { return false }
func (s *simSession) Paired() bool               { return s.hold.Cliente() != simUnpaired }
func (s *simSession) Stop(cause error)           { s.stop(cause) }
func (s *simSession) Err() error                 { return context.Cause(s.ctx) }

// AfterDone calls f when the session has ended. A mutant of rule 6 calls it earlier.
func (s *simSession) AfterDone(f func()) {
	go func() {
		if s.sim.mutant == "key deleted before session ends" {
			<-s.ctx.Done()
		} else {
			<-s.done
		}
		f()
	}()
}

func (s *simulation) login(in *simSession) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logins++
	c := in.hold.Cliente()
	if c != simUnpaired {
		s.moves++
	}
	s.trace.add("cliente %s runs at %s under %s", c, in.node.name, in.hold.Token())
	if other := s.running[c]; other != nil {
		s.overlaps = append(s.overlaps, fmt.Sprintf("%s: cliente %s logs in at %s under %s while it runs at %s under %s",
			time.Now().Format("05.000"), c, in.node.name, in.hold.Token(), other.node.name, other.hold.Token()))
	}
	s.running[c] = in
}

func (s *simulation) logout(out *simSession) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running[out.hold.Cliente()] == out {
		s.trace.add("cliente %s ends at %s: %v", out.hold.Cliente(), out.node.name, context.Cause(out.ctx))
		delete(s.running, out.hold.Cliente())
		if errors.Is(context.Cause(out.ctx), ownership.ErrHandedOver) {
			s.handedOver++
		}
	}
}
