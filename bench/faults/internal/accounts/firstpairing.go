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
	// firstPairings is the number of accounts paired per round. The owner of the last one is killed during its pairing.
	firstPairings = 5
	// newCodeTimeout is how long a session may take to notice that its code was used or has expired.
	newCodeTimeout = time.Second
)

// firstPairing pairs new accounts by QR code and by pairing code, while WhatsApp expires the first code at a random
// time.
func firstPairing(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	var all pairingStats
	next := ownership.Cliente(7000)
	for round := range fx.Opts.Rounds {
		newAccount := func() *newAccount {
			next++
			return &newAccount{
				fx: fx, pairingStats: &all, cliente: next, byCode: int(next)%2 == 0,
				expireAfter: time.Duration(rng.Int64N(int64(300 * time.Millisecond))),
				useAfter:    time.Duration(rng.Int64N(int64(300 * time.Millisecond))),
			}
		}
		waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
		var work errgroup.Group
		for range firstPairings - 1 {
			work.Go(newAccount().link(waitCtx))
		}
		err := work.Wait()
		if err == nil {
			err = newAccount().linkWhileKilled(waitCtx, time.Duration(rng.Int64N(int64(600*time.Millisecond))), r)
		}
		cancel()
		if err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
	}
	r.Record("codes expired before use", float64(all.expired), "")
	r.Record("pairings restarted after a kill", float64(all.restarted), "")
	r.RequireZero("valid codes rejected", len(all.rejected))
	r.NoteAll("%s", all.rejected)
	r.RecordDurations("time from first code to READY", all.took, 0, 0, 0)
	return nil
}

// pairingStats collects the outcomes of pairing attempts.
type pairingStats struct {
	mu                 sync.Mutex // guards the fields below
	expired, restarted int
	rejected           []string
	took               []time.Duration
}

// newAccount is an account that a user is pairing.
type newAccount struct {
	fx *harness.Fixture
	*pairingStats
	cliente     ownership.Cliente
	byCode      bool
	expireAfter time.Duration // delay from the first code until WhatsApp expires it
	useAfter    time.Duration // delay until the user scans or enters the code
	killed      bool          // its node is killed during the pairing
}

// linkWhileKilled pairs the account, kills its node after the given delay, and restarts the node.
func (n *newAccount) linkWhileKilled(ctx context.Context, after time.Duration, r *harness.Result) error {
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

func (n *newAccount) link(ctx context.Context) func() error {
	return func() error {
		number := cluster.NumberOf(n.cliente)
		if _, err := n.fx.Emulator.AddPhone(ctx, number, "newcomer"); err != nil {
			return err
		}
		var start time.Time
		for {
			code, err := n.code(ctx, "")
			if start.IsZero() && err == nil {
				start = time.Now()
				qrCode := code
				if n.byCode {
					qrCode = ""
				}
				// fails if the account is already paired
				expiry := time.AfterFunc(n.expireAfter, func() { _ = n.fx.Emulator.Refresh(ctx, number, qrCode) })
				defer expiry.Stop()
				err = testkit.Sleep(ctx, n.useAfter)
			}
			if err == nil {
				err = n.enter(ctx, number, code)
			}
			if err == nil || errors.Is(err, errLinked) {
				err = waitLinked(ctx, n.fx.Balancer.Client(), n.cliente)
			}
			if err == nil {
				n.mu.Lock()
				defer n.mu.Unlock()
				n.took = append(n.took, time.Since(start))
				return nil
			}
			if ctx.Err() != nil {
				return fmt.Errorf("account %s: %w: %w", n.cliente, context.Cause(ctx), err)
			}
			n.recordFailure(ctx, code, err)
		}
	}
}

// code waits for a code that differs from previous. It returns errLinked if the account is already paired.
func (n *newAccount) code(ctx context.Context, previous string) (code string, err error) {
	client := n.fx.Balancer.Client()
	err = testkit.Await(ctx, "a code", func(ctx context.Context) (bool, string, error) {
		var err error
		if n.byCode {
			code, err = client.PairingCode(ctx, n.cliente, cluster.NumberOf(n.cliente))
		} else {
			code, err = client.QRCode(ctx, n.cliente)
		}
		if err == nil {
			return code != previous, "the code is unchanged", nil
		}
		if err = classify(err); errors.Is(err, errLinked) {
			return false, "", err
		}
		return false, err.Error(), nil
	})
	return code, err
}

func (n *newAccount) enter(ctx context.Context, number, code string) (err error) {
	if n.byCode {
		_, err = n.fx.Emulator.EnterCode(ctx, number, code)
	} else {
		_, err = n.fx.Emulator.Scan(ctx, number, code)
	}
	return err
}

// recordFailure classifies a failed attempt: the node was killed, the code had expired (a new one is available
// promptly), or a valid code was rejected.
func (n *newAccount) recordFailure(ctx context.Context, code string, cause error) {
	isExpired := false
	if !n.killed && !n.byCode {
		codeCtx, cancel := context.WithTimeout(ctx, newCodeTimeout)
		defer cancel()
		_, err := n.code(codeCtx, code)
		isExpired = err == nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.killed:
		n.restarted++
	case isExpired:
		n.expired++
	default:
		n.rejected = append(n.rejected, fmt.Sprintf("account %s (by pairing code: %v): %v", n.cliente, n.byCode, cause))
	}
}
