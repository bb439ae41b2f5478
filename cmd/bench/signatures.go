package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/signatures"
)

type signaturesCommand struct {
	BinDir string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir    string        `default:"bench/interop/signatures" type:"path" help:"Directory of the test endpoints and their npm packages."`
	Python string        `default:"bin/python" type:"path" help:"Python virtual environment with the Standard Webhooks library."`
	Limit  time.Duration `default:"5m" help:"Timeout for the whole run."`
}

// Run verifies webhook signatures with endpoints in Python and JavaScript.
func (c *signaturesCommand) Run(ctx context.Context) error {
	return signatures.Run(ctx, signatures.Options{BinDir: c.BinDir, Dir: c.Dir, Python: c.Python, Limit: c.Limit, Out: os.Stdout})
}
