package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"session-manager/bench/interop/n8n"
	"session-manager/bench/testkit/offline"
)

type n8nCommand struct {
	BinDir   string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir      string        `default:"bin/n8n" type:"path" help:"Directory in which n8n is installed."`
	Balancer string        `default:"deploy/haproxy.cfg" type:"path" help:"HAProxy configuration."`
	Limit    time.Duration `default:"20m" help:"Timeout for the whole run."`
}

// Run tests the community node in n8n. n8n calls its maker's services, so the test runs in a network with only loopback.
func (c *n8nCommand) Run(ctx context.Context) error {
	if offline.Inside() {
		return n8n.Run(ctx, n8n.Options{BinDir: c.BinDir, Dir: c.Dir, Balancer: c.Balancer, Limit: c.Limit, Out: os.Stdout})
	}
	// Without root, the network namespace needs a user namespace. Its only user is root, as whom Postgres refuses to run.
	if os.Geteuid() != 0 {
		return errors.New("this command needs root, to run Postgres in a network namespace")
	}
	child := offline.Command(ctx, os.Args[1:]...)
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	if err := child.Run(); err != nil {
		return fmt.Errorf("run in a network namespace: %w", err)
	}
	return nil
}
