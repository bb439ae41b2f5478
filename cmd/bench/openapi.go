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
	BinDir   string        `default:"bin" type:"path" help:"Directory of session-manager, etcd and whatsapp-emulator."`
	Document string        `default:"router/openapi.yaml" type:"path" help:"What the API is held against."`
	Dir      string        `default:"bench/interop/openapi" type:"path" help:"Directory of schemathesis's configuration."`
	Python   string        `default:"bin/schemathesis" type:"path" help:"Virtual environment of Python that has schemathesis."`
	Requests int           `default:"20" help:"Requests that are made up for each operation, at most; edge cases come on top."`
	Seed     int           `default:"1" help:"Of what is made up."`
	Limit    time.Duration `default:"10m" help:"For the whole run."`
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
