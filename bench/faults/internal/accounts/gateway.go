package accounts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// gateway is a third-party gateway with one account to import.
type gateway struct {
	fx      *harness.Fixture
	cliente ownership.Cliente
	dir     string
	texts   int // number of chat rounds so far
}

// newGateway starts a gateway, pairs an account there, exchanges messages, and stops the gateway.
func newGateway(ctx context.Context, fx *harness.Fixture, c ownership.Cliente) (*gateway, error) {
	dir, err := os.MkdirTemp(fx.Dir(), "gateway-")
	if err != nil {
		return nil, err
	}
	g := &gateway{fx: fx, cliente: c, dir: dir}
	return g, g.run(ctx, func(p *baseline.Process) error {
		if err := p.Pair(ctx, []string{g.number()}, 1); err != nil {
			return err
		}
		return g.chat(ctx, p)
	})
}

func (g *gateway) file() string   { return filepath.Join(g.dir, "whatsapp.db") }
func (g *gateway) number() string { return cluster.NumberOf(g.cliente) }

// run starts the gateway, calls do, and stops the gateway.
func (g *gateway) run(ctx context.Context, do func(p *baseline.Process) error) error {
	p, err := baseline.Start(ctx, g.fx.Opts.BinDir, g.dir, "sqlite:"+g.file(), g.fx.EmulatorURL())
	if err != nil {
		return err
	}
	return errors.Join(do(p), p.Stop(ctx))
}

// chat has the account send texts and receive one.
func (g *gateway) chat(ctx context.Context, p *baseline.Process) error {
	g.texts++
	var texts []baseline.Text
	for n := range 2 {
		text := fmt.Sprintf("%s at the other gateway %d %d", g.cliente, g.texts, n)
		texts = append(texts, baseline.Text{To: harness.FriendOf(g.cliente), Text: text})
	}

	_, err := p.Send(ctx, baseline.Texts{From: []string{g.number()}, Texts: [][]baseline.Text{texts}})
	return errors.Join(err, g.receive(ctx))
}

// receive has the friend write to the account, and waits for the acknowledgement.
func (g *gateway) receive(ctx context.Context) error {
	id, err := g.fx.Emulator.SendMessage(ctx, harness.FriendOf(g.cliente), g.number(), "a letter")
	if err != nil {
		return err
	}
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.ArrivalTimeout, fmt.Errorf("timed out after %v", harness.ArrivalTimeout))
	defer cancel()
	_, err = g.fx.WaitAcknowledged(waitCtx, g.number(), id, 0)
	return err
}

// restart starts the gateway again, as a supervisor would, and reports whether it still has the account. If so, the
// account chats.
func (g *gateway) restart(ctx context.Context) (present bool, err error) {
	err = g.run(ctx, func(p *baseline.Process) error {
		if err := p.Connect(ctx); err != nil {
			return err
		}
		about, err := p.Report(ctx)
		if present = about.Accounts > 0; err != nil || !present {
			return err
		}
		return g.chat(ctx, p)
	})
	return present, err
}

// addRows adds the given number of rows to the account.
func (g *gateway) addRows(ctx context.Context, rows int) error {
	db, _, err := baseline.OpenDB("sqlite:" + g.file())
	if err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key)
		SELECT jid, 'chat', 'sender', i, randomblob(32) FROM n, whatsmeow_device`, rows)
	return errors.Join(err, db.Close())
}

// runImport imports the account. If killAfter is positive, it kills an import that is still running after that time.
func (g *gateway) runImport(ctx context.Context, killAfter time.Duration) (killed bool, err error) {
	command := exec.CommandContext(ctx, filepath.Join(g.fx.Opts.BinDir, "session-manager"), "import", "--store", g.fx.Store.URL(),
		"--from", "sqlite:"+g.file(), "--as", fmt.Sprintf("%s=%s", g.number(), g.cliente), "--yes")
	var output bytes.Buffer
	command.Stdout, command.Stderr = &output, &output
	if err := command.Start(); err != nil {
		return false, err
	}
	if killAfter > 0 {
		defer time.AfterFunc(killAfter, func() { _ = command.Process.Kill() }).Stop()
	}
	err = command.Wait()
	if killAfter > 0 && !command.ProcessState.Exited() && ctx.Err() == nil {
		return true, nil
	}
	if err != nil {
		err = fmt.Errorf("import of %s: %w: %s", g.number(), err, output.String())
	}
	return false, err
}

// checkImported checks that the account can receive and send in the cluster.
func (g *gateway) checkImported(ctx context.Context) error {
	client := g.fx.Balancer.Client()
	if _, err := client.WaitReady(ctx, g.cliente); err != nil {
		return err
	}
	if err := g.receive(ctx); err != nil {
		return err
	}
	text := fmt.Sprintf("%s-moved", g.cliente)
	if _, _, err := client.SendUntil(ctx, g.cliente, cluster.Message{To: harness.FriendOf(g.cliente), Text: text, Key: text}); err != nil {
		return err
	}
	return g.fx.WaitShownOnce(ctx, harness.FriendOf(g.cliente), text)
}
