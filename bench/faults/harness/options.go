package harness

import (
	"context"
	"fmt"
	"io"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

// Options configures a run. A zero field selects the scenario's default.
type Options struct {
	Scenario string // comma-separated names, or "all"
	BinDir   string // directory of the programs
	Dir      string // data and logs, in a subdirectory per scenario; temporary if empty
	Out      io.Writer
	File     string // if set, the results are written here as JSON
	Verbose  bool   // also print progress

	PatroniConfig string // path of deploy/patroni/patroni.yml

	Clientes int           // number of accounts to pair, across all nodes
	Rate     int           // sends per second; negative for none
	For      time.Duration // how long the fault lasts
	WarmUp   time.Duration // load before the fault, and again after recovery
	Rounds   int           // how many times the fault is injected
	PauseMin time.Duration // range of durations in the pause scenario
	PauseMax time.Duration
	Start    int           // the nodes' --start-rate in the herd scenario
	Many     int           // size of a flood, in requests, connections or accounts
	Size     int64         // file size in bytes
	Form     upload.Form   // how requests encode files; Multipart if empty
	Every    time.Duration // interval at which phones lose their sessions
	Seed     uint64        // random seed; 0 derives one from the clock

	Runs int // runs per scenario, each in its own cluster; 0 means 1
	Busy int // number of busy loops that compete for the CPU
}

// Scenario describes a fault and the cluster to inject it into.
type Scenario struct {
	About        string
	Defaults     Options // the scenario's full size
	NeedsNetwork bool    // needs network namespaces, and therefore root
	StoreMB      int     // if positive, the store gets a file system of this size; needs root
	MediaMB      int     // if positive, each node's --media-dir is a file system of this size; needs NeedsNetwork
	EtcdMembers  int     // 0 means 1
	KeepsHistory bool    // a failed run keeps its directory, even a temporary one
	MustFail     bool    // shows that the checks can fail, so "all" leaves it out
	EvictsNoOne  bool    // the run fails if any node counts itself as cut off
	NodeArgs     func(o Options) []string
	Configure    func(o Options, c *cluster.Options) error // adjusts the cluster's options
	Run          func(ctx context.Context, fx *Fixture, r *Result) error
}

// WithDefaults returns o with its zero fields filled from d, or else from the general defaults.
func (o Options) WithDefaults(d Options) Options {
	fill(&o.Clientes, d.Clientes, 300)
	fill(&o.Rate, d.Rate, 50)
	fill(&o.For, d.For, 20*time.Second)
	fill(&o.WarmUp, 3*time.Second)
	fill(&o.Rounds, d.Rounds, 1)
	fill(&o.PauseMin, d.PauseMin, time.Second)
	fill(&o.PauseMax, d.PauseMax, time.Minute)
	fill(&o.Start, d.Start, 50)
	fill(&o.Many, d.Many, 1)
	fill(&o.Size, d.Size, 1_000_000)
	fill(&o.Form, upload.Multipart)
	fill(&o.Every, d.Every, 150*time.Millisecond)
	fill(&o.Seed, uint64(time.Now().UnixMilli()), 1) // small enough for a figure to hold it exactly
	return o
}

func fill[T comparable](v *T, choices ...T) {
	var zero T
	for _, c := range choices {
		if *v == zero {
			*v = c
		}
	}
}

// Logf prints a progress line if Verbose is set.
func (o Options) Logf(format string, args ...any) {
	if o.Verbose {
		fmt.Fprintf(o.Out, "    %s "+format+"\n", append([]any{time.Now().Format("15:04:05.000")}, args...)...)
	}
}
