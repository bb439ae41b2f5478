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
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/nodejs"
	"session-manager/node/ownership"
)

const (
	accountID  = ownership.Cliente(51) // the account in the API contract's examples
	npmPackage = "@chat-adapter/whatsapp"
)

// Options configures a run.
type Options struct {
	BinDir string // directory of the programs
	Dir    string // bench/interop/cloudclient/js, with the client installed
	Out    io.Writer
	Limit  time.Duration // timeout for the whole run
}

// Run starts an emulator and a cluster that requires API keys, pairs an account, and runs the checks. It returns
// nodejs.ErrFailed if a check fails. It always stops its processes and removes their files.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	program, err := nodejs.Find(ctx, o.Dir, npmPackage)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cloudclient-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys := cluster.NewKeyFile(o.BinDir, dir)
	operatorKey, err := keys.AddOperator(ctx)
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 2, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate, "--api-keys-file", keys.Path}})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(o.Out, "end of the nodes' logs:\n%s\n", c.Tails())
		}
		err = errors.Join(err, c.Close())
	}()
	config, err := setUp(ctx, c, operatorKey)
	if err != nil {
		return err
	}
	return program.Run(ctx, "main.mjs", o.Out, "WORLD="+config)
}

// setUp pairs the account, and returns the JSON that configures the checks.
func setUp(ctx context.Context, c *cluster.Cluster, operatorKey string) (string, error) {
	client := c.Client()
	client.APIKey = operatorKey
	number := cluster.NumberOf(accountID)
	paired, err := cluster.Pair(ctx, client, c.Emulator, accountID, number)
	if err != nil {
		return "", err
	}
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 48)), nil); err != nil {
		return "", err
	}
	entry := c.Nodes()[0]
	if entry.Name() == paired.Owner { // use the other node, so that requests are forwarded
		entry = c.Nodes()[1]
	}
	raw, err := json.Marshal(map[string]any{"api": entry.URL(), "operator": operatorKey, "emulator": c.EmulatorURL(), "cliente": accountID,
		"number": number, "picture": picture.Bytes()})
	return string(raw), err
}
