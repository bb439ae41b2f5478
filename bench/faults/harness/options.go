package harness

import (
	"context"
	"fmt"
	"io"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/upload"
)

// Options of a run. A zero is the scenario's own size.
type Options struct {
	Scenario string // its name, several with commas, or "all"
	BinDir   string // of the programs
	Dir      string // of data and logs, each scenario's below its name; "": a temporary one
	Out      io.Writer
	File     string // the results go here as JSON; "": nowhere
	Verbose  bool   // tell what goes on, too

	Clientes int           // paired at the beginning, of all nodes together
	Rate     int           // sends a second; negative: none
	For      time.Duration // how long the fault lasts
	WarmUp   time.Duration // load before the fault, and again after recovery
	Rounds   int           // how often it is done
	PauseMin time.Duration // of the scenario pause
	PauseMax time.Duration
	Start    int           // --start-rate of the nodes, in the scenario herd
	Many     int           // requests, connections or clientes that a flood has
	Size     int64         // bytes of a file
	Form     upload.Form   // how a request has it; "": Multipart
	Every    time.Duration // between two times that phones lose their sessions
	Seed     uint64        // of what is random; 0: by the clock

	Runs int // of each scenario, each in its own cluster; 0: 1
	Busy int // processes beside that each want a core
}

// Scenario is a row of what the product has promised.
type Scenario struct {
	About        string
	Defaults     Options // of its full size
	NeedsNetwork bool    // needs its own networks: root
	StoreMB      int     // size of a file system of the store's own: root; 0: it has none
	EtcdMembers  int     // how many members it has; 0: one
	NodeArgs     func(o Options) []string
	Configure    func(o Options, c *cluster.Options) error // changes what it is made of
	Run          func(ctx context.Context, fx *Fixture, r *Result) error
}

// WithDefaults has the scenario's sizes where none was asked for.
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
	fill(&o.Seed, uint64(time.Now().UnixNano()), 1)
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

// Logf tells what goes on.
func (o Options) Logf(format string, args ...any) {
	if o.Verbose {
		fmt.Fprintf(o.Out, "    %s "+format+"\n", append([]any{time.Now().Format("15:04:05.000")}, args...)...)
	}
}
