package main

import (
	"context"
	"os"

	"session-manager/bench/measure/baseline"
)

type floorCommand struct {
	Store    string `required:"" help:"Database for whatsmeow's tables: postgres://USER@HOST/DATABASE or sqlite:FILE."`
	Emulator string `required:"" help:"URL of the emulator's control API."`
	Listen   string `default:"127.0.0.1:0" help:"Address to listen on for HTTP commands, as HOST:PORT."`
}

// Run runs the bare whatsmeow clients that the product is compared with, and serves their HTTP commands.
func (c *floorCommand) Run(ctx context.Context) error {
	return baseline.Run(ctx, c.Store, c.Emulator, c.Listen, os.Stdout)
}
