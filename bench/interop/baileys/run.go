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
	accountID  = ownership.Cliente(51) // the account in the API contract's examples
	nodes      = 2                     // so that some requests are forwarded
	npmPackage = "@whiskeysockets/baileys"
)

// Options configures a run.
type Options struct {
	BinDir string // directory of the programs
	Dir    string // bench/interop/baileys/js, with Baileys installed
	Out    io.Writer
	Limit  time.Duration // timeout for the whole run
}

// Run starts a cluster with an emulator, imports an account that Baileys has paired, pairs another one, and runs the
// checks. It returns nodejs.ErrFailed if a check fails. It always stops its processes and removes their files.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	program, err := nodejs.Find(ctx, o.Dir, npmPackage)
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: nodes, BinDir: o.BinDir, Emulator: true})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(o.Out, "end of the nodes' logs:\n%s\n", c.Tails())
		}
		err = errors.Join(err, c.Close())
	}()
	if err := importAccount(ctx, o, program, c); err != nil {
		return fmt.Errorf("import an account from Baileys: %w", err)
	}
	fmt.Fprintln(o.Out, "ok      an account paired by Baileys is imported, and no message has to be resent")
	if err := check(ctx, o, program, c); err != nil {
		return err
	}
	return awaitAddressBook(ctx, c)
}

// check pairs an account and runs the checks against it.
func check(ctx context.Context, o Options, program *nodejs.Program, c *cluster.Cluster) error {
	number := cluster.NumberOf(accountID)
	if _, err := c.Pair(ctx, accountID, number); err != nil {
		return fmt.Errorf("pair the cluster's account: %w", err)
	}
	config, err := scriptConfig(ctx, c, number, nil)
	if err != nil {
		return err
	}
	ca, err := c.Emulator.MediaCA(ctx)
	if err != nil {
		return err
	}
	caFile := filepath.Join(c.Dir(), "media-ca.pem") // Node.js reads extra CAs only from a file
	if err := os.WriteFile(caFile, ca, 0o600); err != nil {
		return err
	}
	return program.Run(ctx, "main.mjs", o.Out, environment(config, caFile)...)
}

// scriptConfig returns the JSON that gives the scripts their addresses and sample files. moving holds the extra
// settings for moving.mjs.
func scriptConfig(ctx context.Context, c *cluster.Cluster, number string, moving map[string]any) (string, error) {
	about, err := c.Emulator.About(ctx)
	if err != nil {
		return "", err
	}
	var urls []string
	for _, n := range c.Nodes() {
		urls = append(urls, n.URL())
	}
	samples, err := sampleFiles()
	if err != nil {
		return "", err
	}
	raw, err := json.Marshal(map[string]any{
		"emulator": c.EmulatorURL(), "socket": about.Endpoint, "root_key": about.RootKey,
		"nodes": urls, "cliente": accountID, "number": number, "files": samples, "moving": moving,
	})
	return string(raw), err
}

// environment returns the environment variables of a script. caFile holds the CA certificate of the media hosts.
func environment(config, caFile string) []string {
	return []string{"NODE_ENV=production", "FIDELITY=" + config, "NODE_EXTRA_CA_CERTS=" + caFile}
}
