package main

import (
	"context"
	"os"
	"time"

	"session-manager/bench/interop/signatures"
)

type signaturesCommand struct {
	BinDir string        `default:"bin" type:"path" help:"Directory of session-manager, etcd and whatsapp-emulator."`
	Dir    string        `default:"bench/interop/signatures" type:"path" help:"Directory of the endpoints, where npm has installed a library."`
	Python string        `default:"bin/python" type:"path" help:"Virtual environment of Python that has the other library."`
	Limit  time.Duration `default:"5m" help:"For the whole run."`
}

// Run verifies webhook signatures with endpoints in Python and JavaScript.
func (c *signaturesCommand) Run(ctx context.Context) error {
	return signatures.Run(ctx, signatures.Options{BinDir: c.BinDir, Dir: c.Dir, Python: c.Python, Limit: c.Limit, Out: os.Stdout})
}
