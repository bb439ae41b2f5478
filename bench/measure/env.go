// Package measure runs the benchmarks of "bench measure" and writes their report.
//
// A benchmark implements [Scenario], and [Run] calls it with an [Env]. The scenarios are in the subpackages status,
// sessions, costs, outbox, large, tenants, overload, conversations, growth and placement. Package report holds the results and renders
// them.
package measure

import (
	"context"
	"log/slog"

	"session-manager/bench/measure/report"
)

// Env is the environment of a running scenario.
type Env struct {
	BinDir string // directory of session-manager, etcd, whatsapp-emulator and bench
	Dir    string // temporary directory for the scenario's data and logs
	Quick  bool   // reduce sizes, for rough figures
	Rounds int    // number of interleaved measurements of each contender
	Seed   uint64 // random seed
	Former string // another release's session-manager to compare with; may be empty
	Log    *slog.Logger
	// Step reports progress: the steps done, their total, and a description of the next one.
	Step func(done, total int, what string)
}

// Scenario is one benchmark. It is a pointer to a struct, whose exported fields are its flags.
type Scenario interface {
	Name() string
	About() string
	// Run runs the benchmark and adds its results to into. A missed threshold is not an error.
	Run(ctx context.Context, env Env, into *report.Scenario) error
}
