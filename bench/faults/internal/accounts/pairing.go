package accounts

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/control"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// errRestart means that a response clearly asked the client to restart the pairing.
var errRestart = errors.New("pairing must be restarted")

// errLinked means that an earlier attempt has already paired the account.
var errLinked = errors.New("already paired")

// pairings lists the pairing methods. Each function makes one attempt. It returns nil if the client sees the account as
// paired, and errRestart if the client must start again.
var pairings = map[string]func(context.Context, *cluster.Client, *control.Client, ownership.Cliente, string) error{
	"QR code":    pairByQR,
	"phone code": pairByCode,
	"passkey":    pairByPasskey,
}

// pairing pairs accounts by every method, and kills their owner at a random time during the pairings.
func pairing(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	var mu sync.Mutex // guards the variables below
	unclear, restarted := 0, 0
	var outcomeDelays []time.Duration // from the kill until a client gets a definite outcome
	next := ownership.Cliente(5000)
	for round := range fx.Opts.Rounds {
		accounts, owner, err := newAccountsOnOneNode(ctx, fx, &next)
		if err != nil {
			return err
		}
		var killed time.Time
		delay := time.Duration(rng.Int64N(int64(800 * time.Millisecond)))
		kill := time.AfterFunc(delay, func() {
			mu.Lock()
			defer mu.Unlock()
			killed = time.Now()
			owner.Kill()
		})
		waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
		var work errgroup.Group
		for method, c := range accounts {
			work.Go(func() error {
				for {
					err := pairings[method](waitCtx, fx.Balancer.Client(), fx.Emulator, c, cluster.NumberOf(c))
					if errors.Is(err, errLinked) {
						err = waitLinked(waitCtx, fx.Balancer.Client(), c)
					}
					mu.Lock()
					if !killed.IsZero() && (err == nil || errors.Is(err, errRestart)) {
						outcomeDelays = append(outcomeDelays, time.Since(killed))
					}
					switch {
					case errors.Is(err, errRestart):
						restarted++
					case err != nil && waitCtx.Err() == nil:
						unclear++
						r.Notes = append(r.Notes, fmt.Sprintf("round %d, by %s: %v", round+1, method, err))
					}
					mu.Unlock()
					if err == nil || waitCtx.Err() != nil {
						return err
					}
				}
			})
		}
		err = work.Wait()
		cancel()
		if err != nil {
			return fmt.Errorf("round %d: %w", round+1, err)
		}
		if !kill.Stop() {
			if err := owner.Start(ctx); err != nil {
				return err
			}
			if err := fx.AwaitRejoin(ctx, owner, r); err != nil {
				return err
			}
		}
	}
	r.Record("pairings restarted", float64(restarted), "")
	r.RequireZero("pairing attempts with an unclear outcome", unclear)
	r.RecordDurations("time from kill to a definite outcome", outcomeDelays, 0, 0, 3*time.Second)
	r.RequireZero("accounts not READY at the end", 0) // otherwise a round has returned an error
	return nil
}

// newAccountsOnOneNode returns a new account for each pairing method, and the node that owns them all. It also creates
// their phones.
func newAccountsOnOneNode(ctx context.Context, fx *harness.Fixture,
	next *ownership.Cliente) (map[string]ownership.Cliente, *cluster.Node, error) {
	byOwner := make(map[string][]ownership.Cliente)
	for {
		c := *next
		*next++
		if _, err := fx.Balancer.Client().Status(ctx, c); err != nil {
			return nil, nil, err
		}
		o, err := fx.Balancer.Client().Owner(ctx, c)
		if err != nil {
			return nil, nil, err
		}
		owned := append(byOwner[o.Owner], c)
		byOwner[o.Owner] = owned
		if len(owned) < len(pairings) {
			continue
		}
		chosen := make(map[string]ownership.Cliente)
		for i, method := range harness.SortedKeys(pairings) {
			chosen[method] = owned[i]
			add := func() error { _, err := fx.Emulator.AddPhone(ctx, cluster.NumberOf(owned[i]), method); return err }
			if method == "passkey" {
				add = func() error { return fx.Emulator.AddPasskeyPhone(ctx, cluster.NumberOf(owned[i]), method) }
			}
			if err := add(); err != nil {
				return nil, nil, err
			}
		}
		return chosen, fx.Node(o.Owner), nil
	}
}

// classify maps an error to errLinked if the account is already paired, and to errRestart if the client should start
// over or retry. It returns other errors unchanged.
func classify(err error) error {
	var apiErr *cluster.APIError
	var phoneErr *control.ControlError
	var urlErr *url.Error // the request went to the killed node, so a client would retry
	switch {
	case errors.As(err, &apiErr) && apiErr.Status == http.StatusConflict && (apiErr.State == "READY" || apiErr.State == "RECONNECTING" ||
		apiErr.Code == "SESSION_ALREADY_CONNECTED"):
		return errLinked
	case errors.As(err, &apiErr), errors.As(err, &phoneErr), errors.As(err, &urlErr):
		return fmt.Errorf("%w: %w", errRestart, err)
	}
	return err
}

// waitLinked waits until an account that its phone has linked is READY. It returns errRestart if the account still
// needs a code after newCodeTimeout.
func waitLinked(ctx context.Context, client *cluster.Client, c ownership.Cliente) error {
	start := time.Now()
	return testkit.Await(ctx, "READY", func(ctx context.Context) (bool, string, error) {
		s, err := client.Status(ctx, c)
		switch {
		case err != nil:
			return false, err.Error(), nil
		case s.NeedsQR && time.Since(start) > newCodeTimeout:
			return false, "", fmt.Errorf("%w: %s", errRestart, s.State)
		}
		return s.State == "READY", s.State, nil
	})
}

func pairByQR(ctx context.Context, client *cluster.Client, phones *control.Client, c ownership.Cliente, number string) error {
	code, err := client.QRCode(ctx, c)
	if err == nil {
		_, err = phones.Scan(ctx, number, code)
	}
	if err != nil {
		return classify(err)
	}
	return waitLinked(ctx, client, c)
}

func pairByCode(ctx context.Context, client *cluster.Client, phones *control.Client, c ownership.Cliente, number string) error {
	code, err := client.PairingCode(ctx, c, number)
	if err == nil {
		_, err = phones.EnterCode(ctx, number, code)
	}
	if err != nil {
		return classify(err)
	}
	return waitLinked(ctx, client, c)
}

func pairByPasskey(ctx context.Context, client *cluster.Client, phones *control.Client, c ownership.Cliente, number string) error {
	code, err := client.QRCode(ctx, c)
	if err == nil {
		_, err = phones.Scan(ctx, number, code)
	}
	var passkey cluster.Passkey
	for err == nil && passkey.Stage != "challenge" {
		if passkey, err = client.Passkey(ctx, c); err == nil && passkey.Stage == "none" {
			err = testkit.Sleep(ctx, 20*time.Millisecond)
			if other, qrErr := client.QRCode(ctx, c); qrErr == nil && other != code {
				return fmt.Errorf("%w: the QR code has changed", errRestart)
			}
		}
	}
	if err != nil {
		return classify(err)
	}
	signed, err := phones.SignPasskey(ctx, number, passkey.Request)
	if err == nil {
		_, err = client.SubmitPasskey(ctx, c, signed)
	}
	if err == nil {
		err = client.Command(ctx, "POST", "/passkey/confirm", c)
	}
	if err != nil {
		return classify(err)
	}
	return waitLinked(ctx, client, c)
}
