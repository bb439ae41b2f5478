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
	Nodes    int `default:"3"`
	Emulator bool
	Keys     string `name:"api-keys-file" type:"path"`
	Store    string `default:"sqlite" enum:"sqlite,postgres"`
}

// Run replaces this process with clusterProgram from the same directory. It returns only on failure.
func (c *clusterCmd) Run() error {
	if c.Nodes < 1 {
		return usageError{fmt.Errorf("--nodes: must be at least 1, got %d", c.Nodes)}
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
		return fmt.Errorf("cluster needs the development programs bench and etcd in %s, and installations don't include them. "+
			"Run 'make build' in a clone of the repository, then 'bin/session-manager cluster'. "+
			"For a single node, run 'session-manager serve --emulator'", dir)
	}
	return fmt.Errorf("%s: %w", program, err)
}
