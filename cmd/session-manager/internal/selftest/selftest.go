// Package selftest checks the product's features on WhatsApp, between two of the operator's own accounts.
//
// It uses only the public API. One account acts, and a check passes only when the other account sees the result. checks.go lists the
// checks, and guards.go keeps a mistyped ID from writing with a customer's number.
package selftest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// Options configures a run.
type Options struct {
	First, Second uint64
	Send          bool          // otherwise only the checks that read are run
	With          []string      // optional levels
	Force         bool          // allows accounts that look busy
	Pace          time.Duration // between two messages
	Wait          time.Duration // for each result
	Version       string        // of this program
	Out           io.Writer
}

// run is the state of one run. Only the goroutine of Run uses it.
type run struct {
	Options
	api           API
	first, second *side
	id            string // makes the run's idempotency keys and texts unique

	sent     int // messages so far
	lastSend time.Time
	restores []restore
	toLookAt []string // what only the phones can confirm
	report   Report

	text, reply, poll string // IDs of messages on which later checks build; empty if their check failed
}

// restore undoes a change.
type restore struct {
	what string
	undo func(context.Context) error
}

// Run runs the checks and prints their progress. It returns an error if a check failed, or if it stopped early. If it refuses to start, the
// report is nil.
func Run(ctx context.Context, api API, o Options) (*Report, error) {
	r := &run{Options: o, api: api, first: &side{id: o.First}, second: &side{id: o.Second}, id: rand.Text()[:8], report: newReport(o)}
	if err := r.identify(ctx); err != nil {
		return nil, err
	}

	selected := slices.DeleteFunc(allChecks(), func(c check) bool {
		return c.level != levelRead && c.level != levelMessages && !slices.Contains(o.With, c.level)
	})
	if !o.Send {
		r.printPlan(selected)
		selected = slices.DeleteFunc(selected, func(c check) bool { return c.level != levelRead })
	}

	stopFollowing, err := r.follow(ctx)
	if err != nil {
		return nil, err
	}
	defer stopFollowing()

	stopped := r.runChecks(ctx, selected)
	restored := r.restoreAll(context.WithoutCancel(ctx))
	failed := r.printSummary(len(selected))
	return &r.report, joinInLine(stopped, restored, failed)
}

// joinInLine is like errors.Join, but separates the messages with semicolons, because the command prints its error as one line.
func joinInLine(errs ...error) error {
	err := errors.Join(errs...)
	if err == nil {
		return nil
	}
	return errors.New(strings.ReplaceAll(err.Error(), "\n", "; "))
}

func (r *run) printf(format string, args ...any) { fmt.Fprintf(r.Out, format+"\n", args...) }

func (r *run) printPlan(checks []check) {
	r.printf("With --yes, these checks send at most %d messages between the two numbers, %v apart:", maxMessages, r.Pace)
	for _, c := range checks {
		if c.level != levelRead {
			r.printf("  %-16s %s", c.name, c.plan)
		}
	}
	r.printf("\nNothing is sent now. These checks only read:")
}

// runChecks runs checks in order, until it is interrupted or going on could harm a number.
func (r *run) runChecks(ctx context.Context, checks []check) error {
	for i, c := range checks {
		err := c.run(r, ctx)
		if ctx.Err() != nil {
			r.report.Stopped = stoppedInterrupted
			return errors.New("interrupted")
		}

		outcome := newOutcome(c, err)
		r.report.Checks = append(r.report.Checks, outcome)
		line := fmt.Sprintf("[%2d/%d] %-11s %s", i+1, len(checks), outcome.Result, c.name)
		if err != nil {
			line += ": " + err.Error()
		} else if c.needsPhone {
			line += ": WhatsApp accepted it, but only the phone can show the result"
		}
		r.printf("%s", line)

		if isLimit(err) {
			r.report.Stopped = stoppedLimited
			return errors.New("stopped, because an account has reached a sending limit")
		}
		for _, s := range []*side{r.first, r.second} {
			if s.isLoggedOut() {
				r.report.Stopped = stoppedLoggedOut
				return fmt.Errorf("stopped, because account %d was logged out or banned", s.id)
			}
		}
	}
	return nil
}

// change registers how to undo a change before it is made, because a request that fails may still have had its effect. The returned
// function undoes it immediately. Otherwise, or if that fails, the end of the run does.
func (r *run) change(what string, undo func(context.Context) error) (undoNow func(context.Context) error) {
	r.restores = append(r.restores, restore{what, undo})
	return func(ctx context.Context) error {
		if err := undo(ctx); err != nil {
			return err
		}
		r.restores = slices.DeleteFunc(r.restores, func(other restore) bool { return other.what == what })
		return nil
	}
}

// restoreAll undoes the remaining changes, the last one first.
func (r *run) restoreAll(ctx context.Context) (failed error) {
	for _, change := range slices.Backward(r.restores) {
		if err := change.undo(ctx); err != nil {
			failed = errors.Join(failed, fmt.Errorf("could not %s: %w", change.what, err))
			continue
		}
		r.printf("Cleaned up: %s.", change.what)
	}
	return failed
}

// printSummary prints the totals and what to look at. It returns an error that names the failed checks, if there are any.
func (r *run) printSummary(planned int) error {
	byResult := make(map[result][]string)
	for _, outcome := range r.report.Checks {
		byResult[outcome.Result] = append(byResult[outcome.Result], outcome.Name)
	}
	r.printf("\nPassed: %d. Failed: %d. Skipped or unconfirmed: %d. Messages sent: %d.",
		len(byResult[passed]), len(byResult[failed]), len(byResult[skipped])+len(byResult[unconfirmed]), r.sent)
	if left := planned - len(r.report.Checks); left > 0 {
		r.printf("The run stopped early, before %d of its checks.", left)
	}

	if len(r.toLookAt) > 0 {
		r.printf("\nNow look at the phone of +%s, and check that:", r.second.Phone)
	}
	for _, item := range r.toLookAt {
		r.printf("  - %s", item)
	}

	if names := byResult[failed]; len(names) > 0 {
		return fmt.Errorf("failed checks: %s", strings.Join(names, ", "))
	}
	return nil
}
