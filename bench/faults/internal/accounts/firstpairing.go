package accounts

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	// firstPairings is how many accounts of a round are linked; the owner of the last one is killed meanwhile.
	firstPairings = 5
	// newCodeTime is how long a session may take to hear of what the phone has done, or WhatsApp with its code.
	newCodeTime = time.Second
)

// firstPairing has people link accounts by the code that is shown, scanned or typed in, while WhatsApp retires it at some moment.
func firstPairing(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	var all tally
	next := ownership.Cliente(7000)
	for round := range fx.Opts.Rounds {
		newcomer := func() *newcomer {
			next++
			return &newcomer{
				fx: fx, tally: &all, cliente: next, isTyped: int(next)%2 == 0,
				refresh: time.Duration(rng.Int64N(int64(300 * time.Millisecond))), use: time.Duration(rng.Int64N(int64(300 * time.Millisecond))),
			}
		}
		limited, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
		var work errgroup.Group
		for range firstPairings - 1 {
			work.Go(newcomer().link(limited))
		}
		err := work.Wait()
		if err == nil {
			err = newcomer().linkWhileKilled(limited, time.Duration(rng.Int64N(int64(600*time.Millisecond))), r)
		}
		cancel()
		if err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
	}
	r.Record("codes that were dead when they were used", float64(all.dead), "")
	r.Record("begun again after the owner's death", float64(all.again), "")
	r.RequireZero("live codes that did not link", len(all.refused))
	r.NoteAll("%s", all.refused)
	r.RecordDurations("from the first code to READY", all.took, 0, 0, 0)
	return nil
}

// tally is what became of the codes.
type tally struct {
	mu          sync.Mutex // guards what follows
	dead, again int
	refused     []string
	took        []time.Duration
}

// newcomer is an account that its owner links.
type newcomer struct {
	fx *harness.Fixture
	*tally
	cliente ownership.Cliente
	isTyped bool
	refresh time.Duration // from the first code until WhatsApp retires it
	use     time.Duration // until its owner has scanned it, or typed it in
	killed  bool          // its node dies meanwhile
}

// linkWhileKilled links the account, whose node dies after a time, and is started again.
func (n *newcomer) linkWhileKilled(ctx context.Context, after time.Duration, r *harness.Result) error {
	client := n.fx.Balancer.Client()
	if _, err := client.Status(ctx, n.cliente); err != nil {
		return err
	}
	o, err := client.Owner(ctx, n.cliente)
	if err != nil {
		return err
	}
	owner := n.fx.Node(o.Owner)
	n.killed = true
	kill := time.AfterFunc(after, owner.Kill)
	if err := n.link(ctx)(); err != nil || kill.Stop() {
		return err
	}
	if err := owner.Start(ctx); err != nil {
		return err
	}
	return n.fx.AwaitRejoin(ctx, owner, r)
}

func (n *newcomer) link(ctx context.Context) func() error {
	return func() error {
		number := cluster.NumberOf(n.cliente)
		if _, err := n.fx.Emulator.AddPhone(ctx, number, "newcomer"); err != nil {
			return err
		}
		var begun time.Time
		for {
			code, err := n.code(ctx, "")
			if begun.IsZero() && err == nil {
				begun = time.Now()
				picture := code
				if n.isTyped {
					picture = ""
				}
				retire := time.AfterFunc(n.refresh, func() { _ = n.fx.Emulator.Refresh(ctx, number, picture) }) // it may be linked by then
				defer retire.Stop()
				err = testkit.Sleep(ctx, n.use)
			}
			if err == nil {
				err = n.enter(ctx, number, code)
			}
			if err == nil || errors.Is(err, errLinked) {
				err = linked(ctx, n.fx.Balancer.Client(), n.cliente)
			}
			if err == nil {
				n.mu.Lock()
				defer n.mu.Unlock()
				n.took = append(n.took, time.Since(begun))
				return nil
			}
			if ctx.Err() != nil {
				return fmt.Errorf("cliente %s: %w: %w", n.cliente, context.Cause(ctx), err)
			}
			n.judge(ctx, code, err)
		}
	}
}

// code waits for a code that is not the one before. errLinked: none is needed any more.
func (n *newcomer) code(ctx context.Context, before string) (code string, err error) {
	client := n.fx.Balancer.Client()
	err = testkit.Await(ctx, "a code", func(ctx context.Context) (bool, string, error) {
		var err error
		if n.isTyped {
			code, err = client.PairingCode(ctx, n.cliente, cluster.NumberOf(n.cliente))
		} else {
			code, err = client.QRCode(ctx, n.cliente)
		}
		if err == nil {
			return code != before, "the same one", nil
		}
		if err = plain(err); errors.Is(err, errLinked) {
			return false, "", err
		}
		return false, err.Error(), nil
	})
	return code, err
}

func (n *newcomer) enter(ctx context.Context, number, code string) (err error) {
	if n.isTyped {
		_, err = n.fx.Emulator.EnterCode(ctx, number, code)
	} else {
		_, err = n.fx.Emulator.Scan(ctx, number, code)
	}
	return err
}

// judge counts why a code did not link: its node has died, or it was retired, so that there is another one at once.
func (n *newcomer) judge(ctx context.Context, code string, why error) {
	isDead := false
	if !n.killed && !n.isTyped {
		soon, cancel := context.WithTimeout(ctx, newCodeTime)
		defer cancel()
		_, err := n.code(soon, code)
		isDead = err == nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.killed:
		n.again++
	case isDead:
		n.dead++
	default:
		n.refused = append(n.refused, fmt.Sprintf("cliente %s, typed in %v: %v", n.cliente, n.isTyped, why))
	}
}
