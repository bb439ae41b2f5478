package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/growth"
	"session-manager/bench/measure/placement"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/sessions"
	"session-manager/bench/measure/status"
)

type measureCommand struct {
	Scenarios []string `default:"all" help:"Which: names with commas, or all; see --list."`
	List      bool     `help:"List the scenarios and end."`
	Quick     bool     `help:"Cut sizes and rounds down, to minutes for all scenarios together: for orientation."`
	Rounds    int      `help:"How often what is compared is measured, interleaved. 0: 5, or 2 with --quick."`
	Seed      uint64   `help:"Of what is random. 0: by the clock; the report tells it."`
	Out       string   `type:"path" placeholder:"DIR" help:"Directory of the report. Default: bench/out/ and the date."`
	BinDir    string   `default:"bin" type:"path" help:"Directory of session-manager, etcd, whatsapp-emulator and bench."`
	Former    string   `type:"existingfile" placeholder:"FILE" help:"${former}"`
	Verbose   bool     `help:"Log what goes on."`

	Status      status.Status        `embed:"" prefix:"status-" group:"status"`
	Send        sessions.Send        `embed:"" prefix:"send-" group:"send"`
	Receive     sessions.Receive     `embed:"" prefix:"receive-" group:"receive"`
	Files       sessions.Files       `embed:"" prefix:"files-" group:"files"`
	FilesMemory sessions.FilesMemory `embed:"" prefix:"files-memory-" group:"files-memory"`
	FilesTexts  sessions.FilesTexts  `embed:"" prefix:"files-texts-" group:"files-texts"`
	Groups      sessions.Groups      `embed:"" prefix:"groups-" group:"groups"`
	Cloud       sessions.Cloud       `embed:"" prefix:"cloud-" group:"cloud"`

	Start   sessions.Start   `embed:"" prefix:"start-" group:"start"`
	Idle    sessions.Idle    `embed:"" prefix:"idle-" group:"idle"`
	Rest    sessions.Rest    `embed:"" prefix:"rest-" group:"rest"`
	Against sessions.Former  `embed:"" prefix:"former-" group:"former"`
	Soak    sessions.Soak    `embed:"" prefix:"soak-" group:"soak"`
	Webhook sessions.Webhook `embed:"" prefix:"webhook-" group:"webhook"`
	Events  sessions.Events  `embed:"" prefix:"events-" group:"events"`

	Placement placement.Placement `embed:"" prefix:"placement-" group:"placement"`

	Failover growth.Failover `embed:"" prefix:"failover-" group:"failover"`
	Handoff  growth.Handoff  `embed:"" prefix:"handoff-" group:"handoff"`
	Scale    growth.Scale    `embed:"" prefix:"scale-" group:"scale"`

	FilesFaults growth.FilesFaults `embed:"" prefix:"files-faults-" group:"files-faults"`
}

// scenarios returns all scenarios in the order in which they run.
func (c *measureCommand) scenarios() []measure.Scenario {
	return []measure.Scenario{&c.Status, &c.Send, &c.Cloud, &c.Files, &c.FilesMemory, &c.FilesTexts, &c.FilesFaults, &c.Groups, &c.Receive,
		&c.Webhook, &c.Events, &c.Start, &c.Idle, &c.Rest, &c.Against, &c.Failover, &c.Handoff, &c.Scale, &c.Placement, &c.Soak}
}

// Run runs the benchmarks and writes the report. A missed threshold is not an error.
func (c *measureCommand) Run(ctx context.Context, log *slog.Logger) error {
	if c.List {
		for _, s := range c.scenarios() {
			fmt.Printf("%-14s%s\n", s.Name(), s.About())
		}
		return nil
	}
	chosen, err := measure.Choose(c.scenarios(), c.Scenarios, c.Former)
	if err != nil {
		return err
	}
	if c.Verbose {
		log = slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	if c.Out == "" {
		c.Out = filepath.Join("bench", "out", time.Now().Format("2006-01-02T15-04-05"))
	}
	r, err := measure.Run(ctx, measure.Options{
		Scenarios: chosen, BinDir: c.BinDir, Out: c.Out, Quick: c.Quick, Rounds: c.Rounds, Seed: c.Seed, Former: c.Former,
		Versions: measure.Versions(ctx, c.BinDir, c.Former), Progress: measure.NewProgress(os.Stderr, len(chosen)), Log: log,
	})
	if r != nil {
		fmt.Printf("\n%s\nreport: %s\n", r.Summary(), filepath.Join(c.Out, report.MarkdownFile))
	}
	return err
}

type renderCommand struct {
	File   string   `arg:"" type:"existingfile" help:"A report's JSON."`
	Beside []string `type:"existingfile" placeholder:"FILE,..." help:"${beside}"`
	Out    string   `required:"" xor:"out" type:"path" placeholder:"DIR" help:"Directory that Markdown, plots and the JSON go to."`
	Into   string   `required:"" xor:"out" type:"existingfile" placeholder:"README" help:"${into}"`
}

// Run renders a report from its JSON.
func (c *renderCommand) Run() error {
	r, err := report.Read(c.File)
	if err != nil {
		return err
	}
	if len(c.Beside) > 0 {
		others := make([]*report.Report, len(c.Beside))
		for i, file := range c.Beside {
			if others[i], err = report.Read(file); err != nil {
				return err
			}
		}
		if err := r.AddRuns(others...); err != nil {
			return err
		}
	}
	if c.Into != "" {
		return r.Publish(c.Into)
	}
	return r.Write(c.Out)
}

type compareCommand struct {
	First  string `arg:"" type:"existingfile" help:"A report's JSON."`
	Second string `arg:"" type:"existingfile" help:"Another one's."`
}

// Run compares two reports.
func (c *compareCommand) Run() error {
	first, err := report.Read(c.First)
	if err != nil {
		return err
	}
	second, err := report.Read(c.Second)
	if err != nil {
		return err
	}
	text, err := report.Compare(first, second)
	fmt.Print(text)
	return err
}
