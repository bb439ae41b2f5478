package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/conversations"
	"session-manager/bench/measure/costs"
	"session-manager/bench/measure/growth"
	"session-manager/bench/measure/large"
	"session-manager/bench/measure/outbox"
	"session-manager/bench/measure/overload"
	"session-manager/bench/measure/placement"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/sessions"
	"session-manager/bench/measure/status"
	"session-manager/bench/measure/tenants"
)

type measureCommand struct {
	Scenarios []string `default:"all" help:"Comma-separated scenarios to run, or all. See --list."`
	List      bool     `help:"List the scenarios and exit."`
	Quick     bool     `help:"Use smaller workloads and fewer rounds, for rough figures."`
	Rounds    int      `help:"Number of interleaved measurement rounds. Default: 5, or 2 with --quick."`
	Seed      uint64   `help:"Random seed. Default: derived from the clock and included in the report."`
	Out       string   `type:"path" placeholder:"DIR" help:"Output directory for the report. Default: bench/out/<timestamp>."`
	BinDir    string   `default:"bin" type:"path" help:"Directory with the session-manager, etcd, whatsapp-emulator and bench binaries."`
	Former    string   `type:"existingfile" placeholder:"FILE" help:"${former}"`
	Verbose   bool     `help:"Enable info-level logging."`

	Status      status.Status        `embed:"" prefix:"status-" group:"status"`
	Turn        sessions.Turn        `embed:"" prefix:"turn-" group:"turn"`
	Send        sessions.Send        `embed:"" prefix:"send-" group:"send"`
	Receive     sessions.Receive     `embed:"" prefix:"receive-" group:"receive"`
	ReceiveCost costs.ReceiveCost    `embed:"" prefix:"receive-cost-" group:"receive-cost"`
	TurnCost    costs.TurnCost       `embed:"" prefix:"turn-cost-" group:"turn-cost"`
	IndexCost   costs.IndexCost      `embed:"" prefix:"index-cost-" group:"index-cost"`
	Encryption  costs.Encryption     `embed:"" prefix:"encryption-" group:"encryption"`
	Files       sessions.Files       `embed:"" prefix:"files-" group:"files"`
	FilesMemory sessions.FilesMemory `embed:"" prefix:"files-memory-" group:"files-memory"`
	FilesTexts  sessions.FilesTexts  `embed:"" prefix:"files-texts-" group:"files-texts"`
	FilesCPU    costs.FilesCPU       `embed:"" prefix:"files-cpu-" group:"files-cpu"`
	Conversions sessions.Conversions `embed:"" prefix:"conversions-" group:"conversions"`
	Groups      sessions.Groups      `embed:"" prefix:"groups-" group:"groups"`
	Cloud       sessions.Cloud       `embed:"" prefix:"cloud-" group:"cloud"`

	Start   sessions.Start   `embed:"" prefix:"start-" group:"start"`
	Idle    sessions.Idle    `embed:"" prefix:"idle-" group:"idle"`
	Rest    costs.Rest       `embed:"" prefix:"rest-" group:"rest"`
	Against costs.Former     `embed:"" prefix:"former-" group:"former"`
	Soak    sessions.Soak    `embed:"" prefix:"soak-" group:"soak"`
	Webhook sessions.Webhook `embed:"" prefix:"webhook-" group:"webhook"`
	Events  sessions.Events  `embed:"" prefix:"events-" group:"events"`
	History sessions.History `embed:"" prefix:"history-" group:"history"`

	OutboxDelay outbox.Delay `embed:"" prefix:"outbox-delay-" group:"outbox-delay"`
	OutboxDrain outbox.Drain `embed:"" prefix:"outbox-drain-" group:"outbox-drain"`
	OutboxBurst outbox.Burst `embed:"" prefix:"outbox-burst-" group:"outbox-burst"`
	OutboxIdle  outbox.Idle  `embed:"" prefix:"outbox-idle-" group:"outbox-idle"`

	Waits     large.Waits     `embed:"" prefix:"waits-" group:"waits"`
	Takeover  large.Takeover  `embed:"" prefix:"takeover-" group:"takeover"`
	MassStart large.MassStart `embed:"" prefix:"mass-start-" group:"mass-start"`
	Neighbors large.Neighbors `embed:"" prefix:"neighbors-" group:"neighbors"`

	Tenants  tenants.Tenants   `embed:"" prefix:"tenants-" group:"tenants"`
	Overload overload.Overload `embed:"" prefix:"overload-" group:"overload"`

	Conversations conversations.Conversations `embed:"" prefix:"conversations-" group:"conversations"`

	Placement placement.Placement `embed:"" prefix:"placement-" group:"placement"`

	Failover growth.Failover `embed:"" prefix:"failover-" group:"failover"`
	Handoff  growth.Handoff  `embed:"" prefix:"handoff-" group:"handoff"`
	Scale    growth.Scale    `embed:"" prefix:"scale-" group:"scale"`
	Usage    growth.Usage    `embed:"" prefix:"usage-" group:"usage"`

	FilesFaults growth.FilesFaults `embed:"" prefix:"files-faults-" group:"files-faults"`
}

// scenarios returns all scenarios in the order in which they run.
func (c *measureCommand) scenarios() []measure.Scenario {
	return []measure.Scenario{&c.Turn, &c.Status, &c.Send, &c.Cloud, &c.Files, &c.FilesMemory, &c.FilesTexts, &c.FilesCPU, &c.FilesFaults,
		&c.Conversions, &c.Groups, &c.Receive, &c.ReceiveCost, &c.TurnCost, &c.IndexCost, &c.Webhook, &c.Events, &c.History,
		&c.OutboxDelay, &c.OutboxDrain, &c.OutboxBurst,
		&c.OutboxIdle, &c.Start, &c.Idle, &c.Rest, &c.Against, &c.Failover, &c.Handoff, &c.Scale, &c.Usage, &c.Waits, &c.Takeover, &c.MassStart,
		&c.Neighbors, &c.Tenants, &c.Overload, &c.Conversations, &c.Encryption, &c.Placement, &c.Soak}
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
	File   string   `arg:"" type:"existingfile" help:"Path of the report.json to render."`
	Update string   `type:"existingfile" placeholder:"FILE" help:"Replace the scenarios that this report.json has, and keep the others."`
	Beside []string `type:"existingfile" placeholder:"FILE,..." help:"${beside}"`
	Out    string   `required:"" xor:"out" type:"path" placeholder:"DIR" help:"Write report.md, report.json and the plots to this directory."`
	Into   string   `required:"" xor:"out" type:"existingfile" placeholder:"README" help:"${into}"`
}

// Run renders a report from its JSON.
func (c *renderCommand) Run() error {
	r, err := report.Read(c.File)
	if err != nil {
		return err
	}
	if c.Update != "" {
		later, err := report.Read(c.Update)
		if err != nil {
			return err
		}
		if err := r.Update(later); err != nil {
			return err
		}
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
	First  string `arg:"" type:"existingfile" help:"Path of the reference report.json."`
	Second string `arg:"" type:"existingfile" help:"Path of the report.json to compare with it."`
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
