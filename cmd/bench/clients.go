package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/clients"
)

type clientsCommand struct {
	BinDir string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir    string        `default:"bench/interop/clients" type:"path" help:"Directory of the test programs and their generated clients."`
	Python string        `default:"bin/python-client" type:"path" help:"Python virtual environment with the client's dependencies."`
	Limit  time.Duration `default:"5m" help:"Timeout for the whole run."`
}

// Run runs the API clients that were generated for Python and TypeScript.
func (c *clientsCommand) Run(ctx context.Context) error {
	return clients.Run(ctx, clients.Options{BinDir: c.BinDir, Dir: c.Dir, Python: c.Python, Limit: c.Limit, Out: os.Stdout})
}
