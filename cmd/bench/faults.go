package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"session-manager/bench/faults"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/upload"
)

type faultsCommand struct {
	Scenario string        `default:"all" help:"Comma-separated scenarios to run, or all. See --list. Network and disk faults need root."`
	List     bool          `help:"List the scenarios and exit."`
	BinDir   string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir      string        `type:"path" help:"${dir}"`
	Out      string        `type:"path" help:"Also write the results to this file as JSON." placeholder:"FILE"`
	Verbose  bool          `help:"Print progress, and the notes of scenarios that pass."`
	Clientes int           `help:"Number of accounts to link. Default: set by the scenario."`
	Rate     int           `help:"Messages/s to send; negative for none. Default: set by the scenario, usually 50."`
	For      time.Duration `help:"Duration of the fault. Default: set by the scenario."`
	Rounds   int           `help:"Number of times to inject the fault. Default: set by the scenario."`
	PauseMin time.Duration `default:"1s" help:"Shortest pause in the pause scenario."`
	PauseMax time.Duration `default:"60s" help:"Longest pause in the pause scenario."`
	Start    int           `name:"start-rate" help:"Sessions that each node starts per second in the herd scenario."`
	Many     int           `help:"Workload size, such as the number of requests, connections or files. Default: set by the scenario."`
	Size     int64         `help:"File size in bytes, for scenarios that send files. Default: set by the scenario."`
	Form     string        `default:"multipart" enum:"multipart,json" help:"Request encoding for files: ${enum}."`
	Every    time.Duration `help:"Interval at which phones lose their encryption sessions in the phones-forget scenario. Default: 150ms."`
	Runs     int           `default:"1" help:"${runs}"`
	Busy     int           `help:"Number of busy-loop processes that compete for the CPU."`
	Seed     uint64        `help:"Random seed. Default: derived from the clock and included in the results."`
	Patroni  string        `name:"patroni-config" default:"deploy/patroni/patroni.yml" type:"path" help:"Patroni's configuration file."`
}

// Run runs the scenarios, re-executing itself in new namespaces if one of them needs that.
func (c *faultsCommand) Run(ctx context.Context) error {
	if c.List {
		for _, name := range faults.Names() {
			fmt.Printf("%-18s%s\n", name, faults.About(name))
		}
		return nil
	}
	if c.PauseMin <= 0 || c.PauseMax < c.PauseMin {
		return fmt.Errorf("want 0 < --pause-min <= --pause-max, got %v and %v", c.PauseMin, c.PauseMax)
	}
	o := harness.Options{
		Scenario: strings.ReplaceAll(c.Scenario, " ", ""), BinDir: c.BinDir, Dir: c.Dir, Out: os.Stdout, File: c.Out, Verbose: c.Verbose,
		Clientes: c.Clientes, Rate: c.Rate, For: c.For, Rounds: c.Rounds, PauseMin: c.PauseMin, PauseMax: c.PauseMax, Start: c.Start,
		Seed: c.Seed, PatroniConfig: c.Patroni,
		Many: c.Many, Size: c.Size, Form: upload.Form(c.Form), Every: c.Every, Runs: c.Runs, Busy: c.Busy,
	}
	if faults.NeedsNamespaces(o) && !harness.InNamespace() {
		code, err := harness.Reexec(ctx, os.Args[1:]...)
		if err == nil && code != 0 {
			err = fmt.Errorf("run in a network namespace: exit code %d", code)
		}
		return err
	}
	return faults.Run(ctx, o)
}
