package baileys

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/nodejs"
	"session-manager/node/ownership"
)

const (
	cliente = ownership.Cliente(51) // the contract's example
	nodes   = 2                     // so that requests are forwarded, too
	judge   = "@whiskeysockets/baileys"
)

// Options of a run.
type Options struct {
	BinDir string // of the programs
	Dir    string // of the checks: bench/interop/baileys/js, with Baileys installed
	Out    io.Writer
	Limit  time.Duration // for the whole run
}

// Run starts a cluster with an emulator, moves an account there that Baileys has paired, pairs another one, and has the checks act on
// them. It returns nodejs.ErrFailed if one does not hold. Nothing is left running or on disk.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	program, err := nodejs.Find(ctx, o.Dir, judge)
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: nodes, BinDir: o.BinDir, Emulator: true})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(o.Out, "the nodes' last words:\n%s\n", c.Tails())
		}
		err = errors.Join(err, c.Close())
	}()
	if err := move(ctx, o, program, c); err != nil {
		return fmt.Errorf("move an account of Baileys: %w", err)
	}
	fmt.Fprintln(o.Out, "ok      an account that Baileys has paired moves to the product, and nobody has to repeat a message")
	if err := check(ctx, o, program, c); err != nil {
		return err
	}
	return learn(ctx, c)
}

// check pairs a cliente and has the checks act on it.
func check(ctx context.Context, o Options, program *nodejs.Program, c *cluster.Cluster) error {
	number := cluster.NumberOf(cliente)
	if _, err := c.Pair(ctx, cliente, number); err != nil {
		return fmt.Errorf("pair the product: %w", err)
	}
	world, err := world(ctx, c, number, nil)
	if err != nil {
		return err
	}
	ca, err := c.Emulator.MediaCA(ctx)
	if err != nil {
		return err
	}
	trusted := filepath.Join(c.Dir(), "media-ca.pem") // Node.js takes a file alone
	if err := os.WriteFile(trusted, ca, 0o600); err != nil {
		return err
	}
	return program.Run(ctx, "main.mjs", o.Out, environment(world, trusted)...)
}

// world tells the checks where all is, as JSON. moving is for moving.mjs.
func world(ctx context.Context, c *cluster.Cluster, number string, moving map[string]any) (string, error) {
	about, err := c.Emulator.About(ctx)
	if err != nil {
		return "", err
	}
	var urls []string
	for _, n := range c.Nodes() {
		urls = append(urls, n.URL())
	}
	samples, err := files()
	if err != nil {
		return "", err
	}
	raw, err := json.Marshal(map[string]any{
		"emulator": c.EmulatorURL(), "socket": about.Endpoint, "root_key": about.RootKey,
		"nodes": urls, "cliente": cliente, "number": number, "files": samples, "moving": moving,
	})
	return string(raw), err
}

// environment tells a script of the world. trusted is the file of the CA of the media hosts.
func environment(world, trusted string) []string {
	return []string{"NODE_ENV=production", "FIDELITY=" + world, "NODE_EXTRA_CA_CERTS=" + trusted}
}
