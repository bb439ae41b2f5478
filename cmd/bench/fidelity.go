package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/baileys"
)

type fidelityCommand struct {
	BinDir string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir    string        `default:"bench/interop/baileys/js" type:"path" help:"Directory of the test scripts, with Baileys installed by npm."`
	Limit  time.Duration `default:"10m" help:"Timeout for the whole run."`
}

// Run tests the emulator with Baileys.
func (c *fidelityCommand) Run(ctx context.Context) error {
	return baileys.Run(ctx, baileys.Options{BinDir: c.BinDir, Dir: c.Dir, Limit: c.Limit, Out: os.Stdout})
}
