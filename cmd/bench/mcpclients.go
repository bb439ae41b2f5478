package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/mcp"
)

type mcpClientsCommand struct {
	BinDir  string        `default:"bin" type:"path" help:"${bin_dir}"`
	Dir     string        `default:"bench/interop/mcp" type:"path" help:"Directory of the test programs."`
	Python  string        `default:"bin/python-mcp" type:"path" help:"Python virtual environment with the MCP client."`
	Node    string        `default:"bin/node24/node" type:"path" help:"Path of Node.js 22 or newer."`
	HAProxy string        `default:"deploy/haproxy.cfg" name:"haproxy-config" type:"path" help:"The load balancer's configuration."`
	Limit   time.Duration `default:"5m" help:"Timeout for the whole run."`

	OnlyOAuth bool `name:"only-oauth" help:"Check only that the clients can sign in with OAuth."`
}

// Run runs the official MCP clients and the conformance checks.
func (c *mcpClientsCommand) Run(ctx context.Context) error {
	return mcp.Run(ctx, mcp.Options{BinDir: c.BinDir, Dir: c.Dir, Python: c.Python, Node: c.Node, HAProxyConfig: c.HAProxy,
		Limit: c.Limit, OnlyOAuth: c.OnlyOAuth, Out: os.Stdout})
}
