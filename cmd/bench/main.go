// Command bench runs demos, benchmarks and fault scenarios on a cluster of real processes on this machine.
package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kong"

	"session-manager/bench/demo"
)

type commands struct {
	Demo        demoCommand        `cmd:"" help:"Run a demo against the emulator: link accounts, exchange messages, kill and add a node."`
	Cluster     clusterCommand     `cmd:"" help:"Run a local cluster until Ctrl-C."`
	Faults      faultsCommand      `cmd:"" help:"Inject faults into a local cluster and check its guarantees."`
	Fidelity    fidelityCommand    `cmd:"" help:"Test the emulator with Baileys, an independent WhatsApp client."`
	Signatures  signaturesCommand  `cmd:"" help:"Verify webhook signatures with the Standard Webhooks libraries."`
	CloudClient cloudClientCommand `cmd:"" help:"Test the product with a client library for Meta's Cloud API."`
	OpenAPI     openAPICommand     `cmd:"" name:"openapi" help:"Test a three-node cluster against the OpenAPI document with Schemathesis."`
	Clients     clientsCommand     `cmd:"" help:"Test the generated Python and TypeScript API clients."`
	N8N         n8nCommand         `cmd:"" name:"n8n" help:"Test the community node in a real n8n."`
	MCPClients  mcpClientsCommand  `cmd:"" name:"mcp-clients" help:"Test the MCP server with the official clients and the conformance suite."`
	Floor       floorCommand       `cmd:"" hidden:"" help:"Run the bare whatsmeow clients that the benchmarks use as a baseline."`
	Smoke       smokeCommand       `cmd:"" help:"Send traffic through a running cluster and check for lost or duplicated messages."`
	Measure     measureCommand     `cmd:"" help:"Run the benchmarks and write a report."`
	Render      renderCommand      `cmd:"" help:"Render a report's Markdown and plots from its JSON."`
	Compare     compareCommand     `cmd:"" help:"Check whether a benchmark run reproduces an earlier report."`
	Rival       rivalCommand       `cmd:"" hidden:"" help:"Run a fasthttp server or proxy that the benchmarks use for comparison."`
}

type demoCommand struct {
	BinDir   string `default:"bin" type:"path" help:"${bin_dir}"`
	Store    string `default:"sqlite" enum:"sqlite,postgres" help:"Database: ${enum}. postgres starts a temporary server."`
	Clientes int    `default:"6" help:"Number of accounts to link, from 1 to 500."`
	Keep     bool   `help:"After the demo, print the URLs and keep the cluster running until Ctrl-C."`
}

// Run runs the demo.
func (c *demoCommand) Run(ctx context.Context, log *slog.Logger) error {
	return demo.Run(ctx, demo.Options{
		BinDir: c.BinDir, Store: c.Store, Clientes: c.Clientes, Keep: c.Keep, Out: os.Stdout, Log: log,
	})
}

func main() { os.Exit(run()) }

func run() int {
	var cli commands
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	parser, err := kong.New(&cli, kong.Name("bench"), helpTexts,
		kong.Description("Run demos, benchmarks and fault tests on a local session-manager cluster."),
		kong.BindTo(ctx, (*context.Context)(nil)), kong.Bind(slog.New(slog.NewTextHandler(os.Stderr,
			&slog.HandlerOptions{Level: slog.LevelWarn}))))
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		return 1
	}
	command, err := parser.Parse(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		return 2
	}
	if err := command.Run(); err != nil {
		if !errors.Is(err, demo.ErrFailed) { // the demo has already printed its error
			fmt.Fprintln(os.Stderr, "bench:", err)
		}
		return 1
	}
	return 0
}
