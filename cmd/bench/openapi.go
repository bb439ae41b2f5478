package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"session-manager/bench/interop/openapi"
	"session-manager/bench/testkit/offline"
)

type openAPICommand struct {
	BinDir   string        `default:"bin" type:"path" help:"${bin_dir}"`
	Document string        `default:"router/openapi.yaml" type:"path" help:"OpenAPI document to test against."`
	Dir      string        `default:"bench/interop/openapi" type:"path" help:"Directory of the Schemathesis configuration."`
	Python   string        `default:"bin/schemathesis" type:"path" help:"Python virtual environment with Schemathesis."`
	Requests int           `default:"20" help:"Maximum number of random requests per operation, in addition to edge cases."`
	Seed     int           `default:"1" help:"Random seed for the generated requests."`
	Limit    time.Duration `default:"20m" help:"Timeout for the whole run."`
}

// Run checks the API with schemathesis. That generates URLs which the nodes then call, so the check runs in a network
// with only loopback.
func (c *openAPICommand) Run(ctx context.Context) error {
	if !offline.Inside() {
		child := offline.Command(ctx, os.Args[1:]...)
		child.Stdout, child.Stderr = os.Stdout, os.Stderr
		if err := child.Run(); err != nil {
			return fmt.Errorf("run in a network namespace: %w", err)
		}
		return nil
	}
	return openapi.Run(ctx, openapi.Options{
		BinDir: c.BinDir, Document: c.Document, Dir: c.Dir, Python: c.Python, Requests: c.Requests, Seed: c.Seed,
		Limit: c.Limit, Out: os.Stdout,
	})
}
