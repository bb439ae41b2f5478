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
	"session-manager/node/lib/platform"
)

// ErrFailed is returned when an invariant was violated or a scenario could not be completed. The report has the
// details.
var ErrFailed = errors.New("an invariant was violated or a scenario could not be completed")

// Names returns the sorted names of all scenarios.
func Names() []string { return harness.SortedKeys(scenarios) }

// About returns the description of a scenario.
func About(name string) string { return scenarios[name].About }

// Run runs the selected scenarios in sequence and prints one line for each. It returns ErrFailed if an invariant was
// violated or a scenario could not be completed. A missed threshold is reported but is not an error.
func Run(ctx context.Context, o harness.Options) error {
	names := strings.Split(o.Scenario, ",")
	if o.Scenario == "all" {
		names = slices.DeleteFunc(Names(), func(name string) bool { return scenarios[name].MustFail })
	}
	for _, name := range names {
		if _, ok := scenarios[name]; !ok {
			return fmt.Errorf("scenario %q: want %s or all", name, strings.Join(Names(), ", "))
		}
	}
	if harness.InNamespace() {
		if err := harness.PrepareNamespace(ctx); err != nil {
			return err
		}
	}
	stopBusyLoops, err := startBusyLoops(o.Busy)
	if err != nil {
		return err
	}
	defer stopBusyLoops()
	var results []*harness.Result
	for _, name := range names {
		if results, err = runRepeatedly(ctx, name, o, results); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(results, (*harness.Result).Failed) {
		return ErrFailed
	}
	return nil
}

// runRepeatedly runs a scenario o.Runs times and appends the outcomes to results.
func runRepeatedly(ctx context.Context, name string, o harness.Options, results []*harness.Result) ([]*harness.Result, error) {
	runs := max(o.Runs, 1)
	for n := range runs {
		runOpts := o
		if o.Dir != "" && runs > 1 {
			runOpts.Dir = filepath.Join(o.Dir, fmt.Sprint("run", n+1))
		}
		r := Measure(ctx, name, runOpts)
		results = append(results, r)
		fmt.Fprintln(o.Out, r)
		if r.Verdict() != "PASS" || o.Verbose {
			for _, n := range r.Notes {
				fmt.Fprintln(o.Out, "    "+n)
			}
		}
		if err := writeResults(o.File, results); err != nil {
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
		o.Dir = filepath.Join(o.Dir, name) // nodes reject an etcd that belongs to another scenario's store
	}
	r := &harness.Result{Scenario: name, Started: time.Now()}
	temporary := s.KeepsHistory && o.Dir == ""
	err := func() (err error) {
		if temporary {
			if o.Dir, err = os.MkdirTemp("", name+"-"); err != nil {
				return err
			}
		}
		var args []string
		if s.NodeArgs != nil {
			args = s.NodeArgs(o)
		}
		fx, err := harness.Start(ctx, o, s, args...)
		if err != nil {
			return err
		}
		err = fx.Run(ctx, s, r)
		if err != nil {
			err = fmt.Errorf("%w\n%s", err, fx.Tails())
		}
		return errors.Join(err, fx.Close())
	}()
	if err != nil {
		r.Err = err.Error()
	}

	if s.KeepsHistory && r.Failed() {
		r.Notes = append(r.Notes, fmt.Sprintf("failed with --seed %d; the history, logs and data are in %s", o.Seed, o.Dir))
	} else if temporary {
		_ = os.RemoveAll(o.Dir) // leftovers don't change the result
	}
	r.Took = time.Since(r.Started).Seconds()
	return r
}

func writeResults(file string, results []*harness.Result) error {
	if file == "" {
		return nil
	}
	raw, err := json.MarshalIndent(results, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(raw, '\n'), 0o644)
}

// startBusyLoops starts n processes that each saturate a core, and returns a function that stops them.
func startBusyLoops(n int) (stop func(), err error) {
	var all []*exec.Cmd
	stop = func() {
		for _, c := range all {
			_ = c.Process.Kill()
			_ = c.Wait() // always fails after Kill
		}
	}
	for range n {
		c := exec.Command("sh", "-c", "while :; do :; done")
		c.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
		if err := c.Start(); err != nil {
			stop()
			return nil, fmt.Errorf("starting busy loop: %w", err)
		}
		all = append(all, c)
	}
	return stop, nil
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
