package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const (
	statusInterval = 5 * time.Second
	// statusTimeout allows for a node that probes once a minute, and must then pass for two after a relapse.
	statusTimeout = 4 * time.Minute
)

// status is the result of "status --check" on all running nodes.
type status struct {
	passed   int
	troubles []string // the output for each node that failed the check
	silent   []string // the output for each node that didn't respond
}

func (fx *Fixture) checkStatus(ctx context.Context) (s status) {
	program := filepath.Join(cmp.Or(fx.Opts.BinDir, "bin"), "session-manager")
	for _, n := range fx.Nodes() {
		if !n.Running() {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, 2*ReadTimeout)
		out, err := exec.CommandContext(limited, program, "status", "--check", "--url", n.URL()).CombinedOutput()
		cancel()

		switch _, troubles, hasFailed := strings.Cut(string(out), "the check failed: "); {
		case err == nil:
			s.passed++
		case hasFailed:
			s.troubles = append(s.troubles, fmt.Sprintf("status of %s: %s", n.Name(), strings.TrimSpace(troubles)))
		default:
			s.silent = append(s.silent, fmt.Sprintf("status of %s: %v: %s", n.Name(), err, out))
		}
	}
	return s
}

// Observe records an attempt at work that only a fault of a machine or a service can fail. LoadConfig does that for its sends.
func (fx *Fixture) Observe(start time.Time, err error) {
	rejection, ok := errors.AsType[*cluster.APIError](err)
	if err != nil && (!ok || rejection.Status >= http.StatusInternalServerError) {
		fx.outage.recordFailure(Span{start, time.Now()})
	}
}

// watchStatus checks the status during lasting outages until ctx ends, and returns the last troubles that a node reported.
func (fx *Fixture) watchStatus(ctx context.Context) (troubles []string) {
	for testkit.Sleep(ctx, statusInterval) == nil {
		if !fx.outage.needsCheck() {
			continue
		}

		if s := fx.checkStatus(ctx); len(s.troubles) > 0 {
			troubles = s.troubles[:1]
		} else if s.passed > 0 {
			fx.Opts.Logf("status --check passes although work has failed for %v", maxUnreported)
			fx.outage.recordPass(time.Now())
		}
	}
	return troubles
}

// AwaitTrouble waits until "status --check" fails with a cause on any node, and adds the output to the notes.
func (fx *Fixture) AwaitTrouble(ctx context.Context, r *Result, cause string) error {
	return fx.awaitStatus(ctx, r, "status named the cause", maxUnreported, func(s status) bool {
		i := slices.IndexFunc(s.troubles, func(text string) bool { return strings.Contains(text, cause) })
		if i >= 0 {
			r.Notes = append(r.Notes, s.troubles[i])
		}
		return i >= 0
	})
}

// awaitStatus waits until the status satisfies done, and records how long that took.
func (fx *Fixture) awaitStatus(ctx context.Context, r *Result, what string, timeout time.Duration, done func(status) bool) error {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	err := testkit.AwaitEvery(ctx, statusInterval, "waiting until "+what, func(context.Context) (bool, string, error) {
		s := fx.checkStatus(ctx) // the commands may need longer than one poll gets
		return done(s), fmt.Sprintf("%+v", s), nil
	})
	r.Record("time until "+what, time.Since(start).Seconds(), "s")
	return err
}
