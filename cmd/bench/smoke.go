package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"session-manager/bench/smoke"
)

type smokeCommand struct {
	URL      string        `name:"url" default:"http://127.0.0.1:3001" help:"URL of the cluster's load balancer or of any node."`
	Emulator string        `default:"http://127.0.0.1:4000" help:"URL of the control API of the cluster's emulator."`
	APIKey   string        `name:"api-key" env:"API_KEY" help:"API key, if the cluster requires one."`
	Clientes int           `default:"12" help:"Number of accounts to link, from 1 to 500. IDs start at 1 and must be unused."`
	For      time.Duration `default:"20s" help:"How long to send traffic if no command is given."`
	Longest  time.Duration `default:"30s" help:"Maximum time until a send is acknowledged, including retries."`
	Incoming string        `type:"path" placeholder:"FILE" help:"Write the IDs of acknowledged incoming messages to this file."`
	Command  []string      `arg:"" optional:"" passthrough:"" help:"${command}"`
}

// Validate checks the ranges of the flags.
func (c *smokeCommand) Validate() error {
	if c.Clientes < 1 || c.Clientes > 500 {
		return fmt.Errorf("--clientes must be between 1 and 500, got %d", c.Clientes)
	}
	return nil
}

// Run tests a cluster that is already running.
func (c *smokeCommand) Run(ctx context.Context) (err error) {
	o := smoke.Options{
		URL: c.URL, Emulator: c.Emulator, APIKey: c.APIKey, Clientes: c.Clientes, Longest: c.Longest,
		Disturb: c.disturb, Out: os.Stdout,
	}
	if c.Incoming != "" {
		file, err := os.Create(c.Incoming)
		if err != nil {
			return err
		}
		defer file.Close()
		o.Incoming = io.Writer(file)
	}
	return smoke.Run(ctx, o)
}

// disturb runs the command, or waits for c.For if there is none.
func (c *smokeCommand) disturb(ctx context.Context) error {
	if len(c.Command) == 0 {
		select {
		case <-ctx.Done():
		case <-time.After(c.For):
		}
		return ctx.Err()
	}
	command := exec.CommandContext(ctx, c.Command[0], c.Command[1:]...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	// Let the command clean up, for example by resuming the processes that it has paused.
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = 30 * time.Second
	if err := command.Run(); err != nil {
		return fmt.Errorf("%s: %w", c.Command[0], err)
	}
	return nil
}
