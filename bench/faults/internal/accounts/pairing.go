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

// errAgain says that a caller was told plainly that the pairing has to be begun again.
var errAgain = errors.New("to be begun again")

// errLinked says that there is nothing to pair any more: the try before has come through.
var errLinked = errors.New("linked already")

// pairings are the ways in which an account is linked. Each goes through once, and returns nil where the account is
// linked, as far as its caller can tell, and errAgain where he was told otherwise.
var pairings = map[string]func(context.Context, *cluster.Client, *control.Client, ownership.Cliente, string) error{
	"QR code":    pairByQR,
	"phone code": pairByCode,
	"passkey":    pairByPasskey,
}

// pairing has accounts paired in all ways, and kills their owner at some moment meanwhile.
func pairing(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	var mu sync.Mutex // guards what follows
	unclear, again := 0, 0
	var told []time.Duration // from the kill to the moment from which every caller knows
	next := ownership.Cliente(5000)
	for round := range fx.Opts.Rounds {
		clientes, owner, err := newcomers(ctx, fx, &next)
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
		limited, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
		var work errgroup.Group
		for way, c := range clientes {
			work.Go(func() error {
				for {
					err := pairings[way](limited, fx.Balancer.Client(), fx.Emulator, c, cluster.NumberOf(c))
					if errors.Is(err, errLinked) {
						err = linked(limited, fx.Balancer.Client(), c)
					}
					mu.Lock()
					if !killed.IsZero() && (err == nil || errors.Is(err, errAgain)) {
						told = append(told, time.Since(killed))
					}
					switch {
					case errors.Is(err, errAgain):
						again++
					case err != nil && limited.Err() == nil:
						unclear++
						r.Notes = append(r.Notes, fmt.Sprintf("round %d, by %s: %v", round+1, way, err))
					}
					mu.Unlock()
					if err == nil || limited.Err() != nil {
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
	r.Record("begun again", float64(again), "")
	r.RequireZero("pairings of which a caller was told nothing clear", unclear)
	r.RecordDurations("from the kill to a clear word", told, 0, 0, 3*time.Second)
	r.RequireZero("accounts that were not READY in the end", 0) // else the round has failed
	return nil
}

// newcomers returns a new cliente for each way of pairing, which one node has, with their phones.
func newcomers(ctx context.Context, fx *harness.Fixture, next *ownership.Cliente) (map[string]ownership.Cliente, *cluster.Node, error) {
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
		its := append(byOwner[o.Owner], c)
		byOwner[o.Owner] = its
		if len(its) < len(pairings) {
			continue
		}
		chosen := make(map[string]ownership.Cliente)
		for i, way := range harness.SortedKeys(pairings) {
			chosen[way] = its[i]
			add := func() error { _, err := fx.Emulator.AddPhone(ctx, cluster.NumberOf(its[i]), way); return err }
			if way == "passkey" {
				add = func() error { return fx.Emulator.AddPasskeyPhone(ctx, cluster.NumberOf(its[i]), way) }
			}
			if err := add(); err != nil {
				return nil, nil, err
			}
		}
		return chosen, fx.Node(o.Owner), nil
	}
}

// plain returns errAgain for an answer that tells its caller to begin again, or to repeat, and err for all else.
func plain(err error) error {
	var refused *cluster.Refusal
	var phone *control.ControlError
	var broken *url.Error // the node that was asked is the one that died: a caller repeats that
	switch {
	case errors.As(err, &refused) && refused.Status == http.StatusConflict && (refused.State == "READY" || refused.State == "RECONNECTING" ||
		refused.Code == "SESSION_ALREADY_CONNECTED"):
		return errLinked
	case errors.As(err, &refused), errors.As(err, &phone), errors.As(err, &broken):
		return fmt.Errorf("%w: %w", errAgain, err)
	}
	return err
}

// linked waits until a cliente whose phone has linked it is READY. errAgain: it still needs a code after newCodeTime.
func linked(ctx context.Context, client *cluster.Client, c ownership.Cliente) error {
	begun := time.Now()
	return testkit.Await(ctx, "READY", func(ctx context.Context) (bool, string, error) {
		s, err := client.Status(ctx, c)
		switch {
		case err != nil:
			return false, err.Error(), nil
		case s.NeedsQR && time.Since(begun) > newCodeTime:
			return false, "", fmt.Errorf("%w: %s", errAgain, s.State)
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
		return plain(err)
	}
	return linked(ctx, client, c)
}

func pairByCode(ctx context.Context, client *cluster.Client, phones *control.Client, c ownership.Cliente, number string) error {
	code, err := client.PairingCode(ctx, c, number)
	if err == nil {
		_, err = phones.EnterCode(ctx, number, code)
	}
	if err != nil {
		return plain(err)
	}
	return linked(ctx, client, c)
}

func pairByPasskey(ctx context.Context, client *cluster.Client, phones *control.Client, c ownership.Cliente, number string) error {
	code, err := client.QRCode(ctx, c)
	if err == nil {
		_, err = phones.Scan(ctx, number, code)
	}
	var now cluster.Passkey
	for err == nil && now.Stage != "challenge" {
		if now, err = client.Passkey(ctx, c); err == nil && now.Stage == "none" {
			err = testkit.Sleep(ctx, 20*time.Millisecond)
			if other, looked := client.QRCode(ctx, c); looked == nil && other != code {
				return fmt.Errorf("%w: there is another code to be scanned", errAgain)
			}
		}
	}
	if err != nil {
		return plain(err)
	}
	signed, err := phones.SignPasskey(ctx, number, now.Request)
	if err == nil {
		_, err = client.AnswerPasskey(ctx, c, signed)
	}
	if err == nil {
		err = client.Order(ctx, "POST", "/passkey/confirm", c)
	}
	if err != nil {
		return plain(err)
	}
	return linked(ctx, client, c)
}
