package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/cloudclient"
)

type cloudClientCommand struct {
	BinDir string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir    string        `default:"bench/interop/cloudclient/js" type:"path" help:"${cloud_client_dir}"`
	Limit  time.Duration `default:"3m" help:"Timeout for the whole run."`
}

// Run tests the product with a client written for Meta's Cloud API.
func (c *cloudClientCommand) Run(ctx context.Context) error {
	return cloudclient.Run(ctx, cloudclient.Options{BinDir: c.BinDir, Dir: c.Dir, Limit: c.Limit, Out: os.Stdout})
}
