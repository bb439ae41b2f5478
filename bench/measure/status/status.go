// Package status benchmarks GET /status. It compares the session's owner with the Express server that the product
// replaces, and with a server that returns a fixed response. It compares a forwarding node with nginx and HAProxy,
// which route to the same owner by the same header.
//
// All contenders run on the same machine and are loaded in turn. Each round restarts them and shuffles their order. The
// benchmark counts the CPU time of the process that clients connect to; the load generator, and the owner behind a hop,
// cost the same for all.
package status

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/load"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/process"
)

// Status is the scenario. Its fields are flags.
type Status struct {
	Connections int           `default:"32" help:"Concurrent keep-alive connections, each with one request in flight."`
	For         time.Duration `help:"Load duration per server and round. Default: 3s, or 600ms with --quick."`
	Clientes    int           `default:"8" help:"Number of accounts to query in rotation. One node owns all of them."`
	Store       string        `default:"sqlite" enum:"sqlite,postgres" help:"Database: ${enum}."`
	Rivals      []string      `default:"express,nginx,haproxy" enum:"express,nginx,haproxy,none" help:"Servers to compare with: ${enum}."`
}

// Name implements [measure.Scenario].
func (s *Status) Name() string { return "status" }

// About implements [measure.Scenario].
func (s *Status) About() string {
	return "Throughput, CPU and latency of `GET /status` for a connected account, on the node that owns the account and forwarded " +
		"through another node, compared with other HTTP servers and proxies."
}

// Validate checks the ranges of the flags.
func (s *Status) Validate() error {
	if s.Connections < 1 || s.Clientes < 1 || s.Clientes > 899 || s.For < 0 {
		return fmt.Errorf("want --status-connections >= 1, --status-clientes from 1 to 899 and --status-for >= 0; got %d, %d and %v",
			s.Connections, s.Clientes, s.For)
	}
	return nil
}

// duration returns how long each contender is loaded in a round.
func (s *Status) duration(quick bool) time.Duration {
	switch {
	case s.For > 0:
		return s.For
	case quick:
		return 600 * time.Millisecond
	}
	return 3 * time.Second
}

// Run implements [measure.Scenario].
func (s *Status) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	if err := s.Validate(); err != nil {
		return err
	}
	duration := s.duration(env.Quick)
	into.Params["for"] = duration.String()
	var fx *fixture
	defer func() {
		if fx != nil {
			err = fx.close(err)
		}
	}()
	done, total := 0, 1
	step := func(what string) {
		env.Step(done, total, what)
		done++
	}
	for round := range env.Rounds {
		// A process's cost varies by a few percent between starts, which belongs in the spread. A quick run starts only
		// once.
		if fx == nil || !env.Quick {
			step("starting the cluster and the comparison servers")
			next, err := s.restartFixture(ctx, env, round, fx)
			if fx = next; err != nil {
				return err
			}
			contenders := len(fx.contenders)
			if total = env.Rounds * (1 + 2*contenders); env.Quick {
				total = 1 + (1+env.Rounds)*contenders
			}
			for _, c := range fx.contenders {
				step("warming up " + c.name)
				if err := s.load(ctx, fx, c, max(c.warmUp, duration/4)); err != nil {
					return fmt.Errorf("%s: %w", c.name, err)
				}
			}
		}
		for _, i := range rand.New(rand.NewPCG(env.Seed, uint64(round))).Perm(len(fx.contenders)) {
			c := fx.contenders[i]
			step(fmt.Sprintf("round %d of %d: %s", round+1, env.Rounds, c.name))
			if err := s.measure(ctx, fx, c, duration); err != nil {
				return fmt.Errorf("%s: %w", c.name, err)
			}
		}
		if err := fx.checkOwner(ctx); err != nil {
			return err
		}
	}
	env.Step(total, total, "done")
	s.record(fx, into)
	return nil
}

// restartFixture closes the previous fixture, if any, and starts a new one that inherits its samples. On error, no
// fixture is running.
func (s *Status) restartFixture(ctx context.Context, env measure.Env, round int, previous *fixture) (*fixture, error) {
	if previous != nil {
		if err := previous.close(nil); err != nil {
			return nil, err
		}
	}
	env.Dir = filepath.Join(env.Dir, fmt.Sprint(round))
	if err := os.Mkdir(env.Dir, 0o755); err != nil {
		return nil, err
	}
	fx, err := s.startFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	if previous != nil {
		for i, c := range previous.contenders {
			fx.contenders[i].samples = c.samples
		}
	}
	return fx, nil
}

func (s *Status) load(ctx context.Context, fx *fixture, c *contender, duration time.Duration) error {
	_, err := requireSuccess(load.Run(ctx, s.options(fx, c, duration)))
	return err
}

func (s *Status) options(fx *fixture, c *contender, duration time.Duration) load.Options {
	return load.Options{Addresses: []string{c.address}, Connections: s.Connections, For: duration, Next: fx.next}
}

// measure loads a contender briefly, to open all connections, and then takes a sample.
func (s *Status) measure(ctx context.Context, fx *fixture, c *contender, duration time.Duration) error {
	if err := s.load(ctx, fx, c, duration/8); err != nil {
		return err
	}
	mallocs, err := c.mallocs(ctx)
	if err != nil {
		return err
	}
	before, err := process.CPU(c.pid)
	if err != nil {
		return err
	}
	r, err := requireSuccess(load.Run(ctx, s.options(fx, c, duration)))
	if err != nil {
		return err
	}
	after, err := process.CPU(c.pid)
	if err != nil {
		return err
	}
	mallocs2, err := c.mallocs(ctx)
	if err != nil {
		return err
	}
	requests := float64(r.Succeeded())
	c.samples = append(c.samples, sample{
		perCPU: requests / (after - before).Seconds(), perSecond: r.Rate(), mallocs: (mallocs2 - mallocs) / requests,
		p50: ms(r.Quantile(0.5)), p99: ms(r.Quantile(0.99)),
	})
	return nil
}

// requireSuccess turns any non-2xx response into an error, because rejections would distort the measurement.
func requireSuccess(r *load.Result, err error) (*load.Result, error) {
	if err != nil {
		return nil, err
	}
	return r, r.Check()
}

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
