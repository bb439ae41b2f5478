package faults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"session-manager/bench/faults/harness"
)

// ErrBroken says that a promise was broken, or a scenario could not be carried out. The report says which.
var ErrBroken = errors.New("a promise was broken, or a scenario not carried out")

// Names returns those of all scenarios, sorted.
func Names() []string { return harness.SortedKeys(scenarios) }

// About returns a scenario in words.
func About(name string) string { return scenarios[name].About }

// Run runs scenarios one after the other, tells each in one line, and returns ErrBroken where a
// promise was broken. A bar that was missed is told, and is no error.
func Run(ctx context.Context, o harness.Options) error {
	names := strings.Split(o.Scenario, ",")
	if o.Scenario == "all" {
		names = Names()
	}
	for _, name := range names {
		if _, ok := scenarios[name]; !ok {
			return fmt.Errorf("scenario %q: want %s or all", name, strings.Join(Names(), ", "))
		}
	}
	if harness.Inside() {
		if err := harness.PrepareNamespace(ctx); err != nil {
			return err
		}
	}
	idle, err := busy(o.Busy)
	if err != nil {
		return err
	}
	defer idle()
	var results []*harness.Result
	for _, name := range names {
		if results, err = several(ctx, name, o, results); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(results, (*harness.Result).Broken) {
		return ErrBroken
	}
	return nil
}

// several runs a scenario as often as asked for, and appends to the results.
func several(ctx context.Context, name string, o harness.Options, results []*harness.Result) ([]*harness.Result, error) {
	runs := max(o.Runs, 1)
	for n := range runs {
		one := o
		if o.Dir != "" && runs > 1 {
			one.Dir = filepath.Join(o.Dir, fmt.Sprint("run", n+1))
		}
		r := Measure(ctx, name, one)
		results = append(results, r)
		fmt.Fprintln(o.Out, r)
		if r.Verdict() != "PASS" || o.Verbose {
			for _, n := range r.Notes {
				fmt.Fprintln(o.Out, "    "+n)
			}
		}
		if err := write(o.File, results); err != nil {
			return results, err
		}
		if ctx.Err() != nil {
			return results, context.Cause(ctx)
		}
	}
	if runs > 1 {
		fmt.Fprintln(o.Out, harness.Totals(name, results))
	}
	return results, nil
}

// Measure runs one scenario in its own cluster.
func Measure(ctx context.Context, name string, o harness.Options) *harness.Result {
	s := scenarios[name]
	o = o.WithDefaults(s.Defaults)
	if o.Dir != "" {
		o.Dir = filepath.Join(o.Dir, name) // nodes refuse an etcd that the last scenario's store belonged to
	}
	r := &harness.Result{Scenario: name, Begun: time.Now()}
	err := func() error {
		var args []string
		if s.NodeArgs != nil {
			args = s.NodeArgs(o)
		}
		fx, err := harness.Start(ctx, o, s, args...)
		if err != nil {
			return err
		}
		err = s.Run(ctx, fx, r)
		if err != nil {
			err = fmt.Errorf("%w\n%s", err, fx.Tails())
		}
		return errors.Join(err, fx.Close())
	}()
	if err != nil {
		r.Err = err.Error()
	}
	r.Took = time.Since(r.Begun).Seconds()
	return r
}

func write(file string, results []*harness.Result) error {
	if file == "" {
		return nil
	}
	raw, err := json.MarshalIndent(results, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(raw, '\n'), 0o644)
}

// busy starts so many processes that each want a core, and returns what ends them.
func busy(n int) (end func(), err error) {
	var all []*exec.Cmd
	end = func() {
		for _, c := range all {
			_ = c.Process.Kill()
			_ = c.Wait() // killed
		}
	}
	for range n {
		c := exec.Command("sh", "-c", "while :; do :; done")
		c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if err := c.Start(); err != nil {
			end()
			return nil, fmt.Errorf("a busy loop: %w", err)
		}
		all = append(all, c)
	}
	return end, nil
}

// NeedsNamespaces reports whether a run needs its own network and mount namespaces.
func NeedsNamespaces(o harness.Options) bool {
	if o.Scenario == "all" {
		return true
	}
	for name := range strings.SplitSeq(o.Scenario, ",") {
		if s := scenarios[name]; s.NeedsNetwork || s.StoreMB > 0 {
			return true
		}
	}
	return false
}
