package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// clusterProgram is the program that runs local clusters. It is separate so that the production binary contains no test
// tooling.
const clusterProgram = "bench"

type clusterCmd struct {
	Nodes    int    `default:"3" help:"How many nodes."`
	Emulator bool   `help:"Start the WhatsApp emulator too, and point the nodes at it. Default: the real WhatsApp."`
	Keys     string `name:"api-keys-file" type:"path" placeholder:"FILE" help:"Ask callers for one of these keys: see keys make."`
	Store    string `default:"sqlite" enum:"sqlite,postgres" help:"Credential store: ${enum}. postgres is a throw-away server."`
}

// Run replaces this process with clusterProgram from the same directory. It returns only on failure.
func (c *clusterCmd) Run() error {
	if c.Nodes < 1 {
		return usageError{fmt.Errorf("--nodes: %d, want 1 or more", c.Nodes)}
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir := filepath.Dir(self)
	program := filepath.Join(dir, clusterProgram)
	args := []string{program, "cluster", "--bin-dir", dir, "--nodes", strconv.Itoa(c.Nodes), "--store", c.Store}
	if c.Emulator {
		args = append(args, "--emulator")
	}
	if c.Keys != "" {
		args = append(args, "--api-keys-file", c.Keys)
	}
	err = syscall.Exec(program, args, os.Environ())
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%s is not there: a local cluster needs what make build makes, all in one directory", program)
	}
	return fmt.Errorf("%s: %w", program, err)
}
