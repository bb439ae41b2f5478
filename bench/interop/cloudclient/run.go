package cloudclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/nodejs"
	"session-manager/node/ownership"
)

const (
	cliente = ownership.Cliente(51) // the contract's example
	judge   = "@chat-adapter/whatsapp"
)

// Options of a run.
type Options struct {
	BinDir string // of the programs
	Dir    string // of the checks: bench/interop/cloudclient/js, with the client installed
	Out    io.Writer
	Limit  time.Duration // for the whole run
}

// Run starts a cluster with an emulator that asks callers for keys, pairs a cliente, and has the client use it. It returns nodejs.ErrFailed
// where a check does not hold. Nothing is left running or on disk.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	program, err := nodejs.Find(ctx, o.Dir, judge)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cloudclient-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys := filepath.Join(dir, "keys")
	operator, err := exec.CommandContext(ctx, filepath.Join(o.BinDir, "session-manager"),
		"keys", "make", "--file", keys, "--name", "ops", "--clientes", "*,operator").Output()
	if err != nil {
		return fmt.Errorf("make an API key: %w", err)
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 2, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate, "--api-keys-file", keys}})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(o.Out, "the nodes' last words:\n%s\n", c.Tails())
		}
		err = errors.Join(err, c.Close())
	}()
	world, err := begin(ctx, c, strings.TrimSpace(string(operator)))
	if err != nil {
		return err
	}
	return program.Run(ctx, "main.mjs", o.Out, "WORLD="+world)
}

// begin pairs the cliente, and tells the checks where all is, as JSON.
func begin(ctx context.Context, c *cluster.Cluster, operator string) (string, error) {
	client := c.Client()
	client.APIKey = operator
	number := cluster.NumberOf(cliente)
	paired, err := cluster.Pair(ctx, client, c.Emulator, cliente, number)
	if err != nil {
		return "", err
	}
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 48)), nil); err != nil {
		return "", err
	}
	asked := c.Nodes()[0]
	if asked.Name() == paired.Owner { // the other one has to pass on what it is asked
		asked = c.Nodes()[1]
	}
	raw, err := json.Marshal(map[string]any{"api": asked.URL(), "operator": operator, "emulator": c.EmulatorURL(), "cliente": cliente,
		"number": number, "picture": picture.Bytes()})
	return string(raw), err
}
