package sessions

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

// maxEncryptionCPU is the threshold for the CPU per message with an encrypted store, relative to an unencrypted one.
const maxEncryptionCPU = 1.05

// Encryption measures what encryption at rest adds to the CPU of a sent and a received message.
type Encryption struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int      `default:"100" help:"Number of accounts."`
	Each     int      `default:"40" help:"Messages that each account sends, and receives, in a round."`
}

// Name implements [measure.Scenario].
func (e *Encryption) Name() string { return "encryption" }

// About implements [measure.Scenario].
func (e *Encryption) About() string {
	return "CPU per sent and received message with an encrypted store, compared with an unencrypted one."
}

// Params implements [measure.Scenario].
func (e *Encryption) Params() map[string]string {
	return map[string]string{"stores": strings.Join(e.Stores, ","), "clientes": fmt.Sprint(e.Clientes), "each": fmt.Sprint(e.Each)}
}

// Run implements [measure.Scenario].
func (e *Encryption) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *e
	if o.Clientes <= 0 || o.Each <= 0 {
		return errors.New("--encryption-clientes and --encryption-each must be positive")
	}
	if env.Quick {
		o.Clientes, o.Each = min(o.Clientes, 20), min(o.Each, 10)
	}
	into.Note("Two nodes of this build, each with its own database and emulator, take turns. The CPU includes that of Postgres.")
	for i := range o.Stores {
		if err := o.compare(ctx, env, i, into); err != nil {
			return fmt.Errorf("%s: %w", testbed.DatabaseName(o.Stores[i]), err)
		}
	}
	return nil
}

// encryptionSide is one of the two nodes that are compared.
type encryptionSide struct {
	*testbed.Accounts
	sent, received testbed.Samples
}

// compare measures both sides on the i-th kind of database.
func (e *Encryption) compare(ctx context.Context, env measure.Env, i int, into *report.Scenario) (err error) {
	var plain, encrypted encryptionSide
	for _, side := range []*encryptionSide{&plain, &encrypted} {
		var tb *testbed.Testbed
		if tb, err = testbed.Start(ctx, env, testbed.Config{Store: e.Stores[i], Nodes: 1, Standalone: true}); err != nil {
			return err
		}
		defer func() { err = tb.CloseAfter(err) }()
		if side.Accounts, err = e.prepare(ctx, tb, side == &encrypted); err != nil {
			return err
		}
	}
	name := testbed.DatabaseName(e.Stores[i])
	for round := range env.Rounds {
		env.Step(i*env.Rounds+round, len(e.Stores)*env.Rounds, name)
		err := testbed.Alternate(round,
			func() error { return encrypted.exchange(ctx, e.Each) },
			func() error { return plain.exchange(ctx, e.Each) })
		if err != nil {
			return err
		}
	}
	record := func(figure string, with, without []float64) {
		into.Record(figure+": encrypted", "ms", with...)
		into.Record(figure+": unencrypted", "ms", without...)
		into.AtMost(maxEncryptionCPU, figure+", relative to an unencrypted store", "x", testbed.Ratios(with, without)...)
	}
	record(name+": CPU per sent message", testbed.TotalCPU(encrypted.sent), testbed.TotalCPU(plain.sent))
	record(name+": CPU per received message", testbed.TotalCPU(encrypted.received), testbed.TotalCPU(plain.received))
	return errors.Join(plain.CheckReferee(ctx), encrypted.CheckReferee(ctx))
}

// prepare connects the accounts and warms them up. Both sides restart, although only one needs to, so that their caches are alike.
func (e *Encryption) prepare(ctx context.Context, tb *testbed.Testbed, encrypt bool) (*testbed.Accounts, error) {
	a, err := tb.NewConversations(ctx, e.Clientes)
	if err != nil {
		return nil, err
	}
	if err := tb.Drain(ctx); err != nil {
		return nil, err
	}
	if encrypt {
		if err := encryptStore(ctx, tb.Cluster, tb.Env.BinDir); err != nil {
			return nil, err
		}
	}
	if err := tb.StartAgain(ctx); err != nil {
		return nil, err
	}
	if err := tb.AwaitReady(ctx, e.Clientes); err != nil {
		return nil, err
	}
	discarded := encryptionSide{Accounts: a}
	return a, discarded.exchange(ctx, e.Each)
}

// encryptStore encrypts the store of a single node that is stopped, and gives the node the key file.
func encryptStore(ctx context.Context, c *cluster.Cluster, binDir string) error {
	file := filepath.Join(c.Dir(), "store-key")
	for _, args := range [][]string{
		{"store-key", "new", "--file", file},
		{"encrypt", "--store", c.Store.URL(), "--store-key-file", file, "--yes"},
	} {
		if out, err := exec.CommandContext(ctx, filepath.Join(binDir, "session-manager"), args...).CombinedOutput(); err != nil {
			return fmt.Errorf("session-manager %s: %w: %s", args[0], err, out)
		}
	}
	c.Nodes()[0].SetExtraArgs("--store-key-file", file)
	return nil
}

// exchange runs one round: every account sends, and then receives, each messages.
func (s *encryptionSide) exchange(ctx context.Context, each int) error {
	if err := s.SendTexts(ctx, s.Count, each, &s.sent); err != nil {
		return err
	}
	return s.Receive(ctx, s.Count, each, testbed.ProductOf, s.FirstNode().PID(), &s.received)
}
