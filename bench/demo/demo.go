package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	nodes          = 3
	firstAccount   = ownership.Cliente(51) // the account in the API contract's examples
	friend         = "5491100000001"       // the phone that all accounts chat with; the console's Ana
	runTimeout     = 3 * time.Minute       // for all steps together
	stepTimeout    = 60 * time.Second
	arrivalTimeout = stepTimeout / 2 // for a sent text to appear on the phone
	// moveTimeout limits a failover: the accounts must be READY on other nodes and have received the messages sent to
	// them meanwhile.
	moveTimeout = 14 * time.Second
)

// databaseNames maps the values of Options.Store to display names.
var databaseNames = map[string]string{cluster.SQLite: "SQLite", cluster.Postgres: "Postgres"}

// ErrFailed is returned when a step fails. The report names the step and the reason.
var ErrFailed = errors.New("a demo step failed")

// Options configures a demo.
type Options struct {
	BinDir   string // directory of the programs
	Store    string // sqlite or postgres
	Clientes int    // number of accounts to pair, 1 to 500
	Keep     bool   // keep the cluster running until the context is done
	Out      io.Writer
	Log      *slog.Logger // nil disables logging
}

func (o Options) validate() error {
	switch {
	case o.Clientes < 1 || o.Clientes > 500:
		return fmt.Errorf("%d accounts: want 1 to 500", o.Clientes)
	case o.Store != cluster.SQLite && o.Store != cluster.Postgres:
		return fmt.Errorf("database %q: want sqlite or postgres", o.Store)
	}
	return nil
}

// demo holds the state of one run.
type demo struct {
	o       Options
	report  report
	cluster *cluster.Cluster
	webhook *receiver.Receiver // receives the messages of all accounts
	sent    []workload.Message // every text that was sent to friend
	paired  []account          // in pairing order
}

// account is an account ID and its phone number.
type account struct {
	cliente ownership.Cliente
	number  string
}

func accountOf(c ownership.Cliente) account {
	return account{cliente: c, number: cluster.NumberOf(c)}
}

// step demonstrates one feature and verifies the outcome.
type step struct {
	title string
	run   func(ctx context.Context, f *figures) error
}

// Run runs all steps and returns ErrFailed if one fails. It always stops its processes and removes their files before
// returning.
func Run(ctx context.Context, o Options) error {
	if err := o.validate(); err != nil {
		return err
	}
	d := &demo{o: o, report: report{out: o.Out}}
	start := time.Now()
	runCtx, cancel := context.WithTimeoutCause(ctx, runTimeout, fmt.Errorf("the demo took longer than %v", runTimeout))
	defer cancel()
	err := d.runSteps(runCtx)
	if err != nil && d.cluster != nil && ctx.Err() == nil {
		d.report.line("end of the nodes' logs:\n%s", d.cluster.Tails())
	}
	if o.Keep && d.cluster != nil && ctx.Err() == nil {
		d.keepRunning(ctx)
	}
	// Use a separate context, so that cleanup is verified even after Ctrl-C.
	cleanupCtx, cancelCleanup := context.WithTimeout(context.WithoutCancel(ctx), stepTimeout)
	defer cancelCleanup()
	err = errors.Join(err, d.runStep(cleanupCtx, step{"nothing is left running", d.cleanUp}))
	if err != nil {
		d.report.line("✘ the demo failed after %s", ms(time.Since(start)))
		return fmt.Errorf("%w: %w", ErrFailed, err)
	}
	d.report.line("✔ all steps passed in %s", ms(time.Since(start)))
	return nil
}

func (d *demo) runSteps(ctx context.Context) error {
	accounts := count(d.o.Clientes, "account")
	for _, s := range []step{
		{fmt.Sprintf("%d nodes, etcd, %s and the WhatsApp emulator started", nodes, databaseNames[d.o.Store]), d.start},
		{accounts + " paired", d.pair},
		{"messages sent through nodes that don't own the account", d.send},
		{"a spreadsheet sent with its file name and detected type", d.sendSpreadsheet},
		{"messages received, stored, acknowledged and delivered to a webhook", d.receive},
		{"a business template received, with its text and PDF", d.receiveTemplate},
		{"node killed: its accounts fail over, no message lost or duplicated", d.failover},
		{"a fourth node joins and takes new accounts", d.addNode},
		{"final check: no encryption errors, overlapping logins or duplicates", d.checkReferee},
	} {
		if err := d.runStep(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// runStep runs one step, limited to stepTimeout, and prints its outcome.
func (d *demo) runStep(ctx context.Context, s step) error {
	ctx, cancel := context.WithTimeoutCause(ctx, stepTimeout, fmt.Errorf("the step took longer than %v", stepTimeout))
	defer cancel()
	start := time.Now()
	var f figures
	err := s.run(ctx, &f)
	d.report.step(s.title, time.Since(start), f, err)
	if err != nil {
		return fmt.Errorf("%s: %w", s.title, err)
	}
	return nil
}

// keepRunning prints the cluster's addresses and waits for Ctrl-C.
func (d *demo) keepRunning(ctx context.Context) {
	d.report.line("\nthe cluster runs until you press Ctrl-C:")
	d.cluster.PrintAddresses(d.o.Out)
	a := d.exampleAccount()
	d.report.line("    see the failover:  %s/#/cluster", d.runningURL())
	d.report.line("    play both sides of a chat, and kill its owner:  %s/#/accounts/%s/inbox/%s", d.runningURL(), a.cliente, friend)
	d.report.line("    try:  curl -H 'X-Cliente-Id: %s' %s/status\n", a.cliente, d.runningURL())
	<-ctx.Done()
}

func (d *demo) exampleAccount() account {
	if len(d.paired) > 0 {
		return d.paired[0]
	}
	return accountOf(firstAccount)
}

func (d *demo) runningURL() string {
	for _, n := range d.cluster.Nodes() {
		if n.Running() {
			return n.URL()
		}
	}
	return "http://127.0.0.1:3001"
}
