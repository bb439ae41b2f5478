package mcp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/testkit/balancer"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/nodejs"
	"session-manager/bench/testkit/ports"
	"session-manager/node/ownership"
)

const (
	accountID = ownership.Cliente(51)
	customer  = "5491100000001" // the only chat of the assistant's key
	stranger  = "5491100000002"
)

// Options configures a run.
type Options struct {
	BinDir        string // directory of the programs
	Dir           string // bench/interop/mcp, with js installed and compiled
	Python        string // virtual environment with the Python client
	Node          string // Node.js 22 or newer, which the conformance suite needs
	HAProxyConfig string // deploy/haproxy.cfg
	OnlyOAuth     bool   // skip the other checks
	Out           io.Writer
	Limit         time.Duration // timeout for the whole run
}

// Run checks OAuth and conformance, and then holds a conversation with each client. It always stops its processes and removes their files.
func Run(ctx context.Context, o Options) error {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	if _, err := nodejs.Find(ctx, filepath.Join(o.Dir, "js"), conformancePackage); err != nil {
		return err
	}

	for _, path := range []string{"", "/whatsapp"} {
		if err := checkOAuth(ctx, o, path); err != nil {
			return errors.Join(fmt.Errorf("OAuth: %w", err), context.Cause(ctx))
		}
	}
	if o.OnlyOAuth {
		return nil
	}

	if err := checkConformance(ctx, o); err != nil {
		return errors.Join(err, context.Cause(ctx))
	}
	for _, p := range o.programs("main") {
		if err := p.check(ctx, o); err != nil {
			return errors.Join(fmt.Errorf("%s: %w", p.language, err), context.Cause(ctx))
		}
	}
	return nil
}

// program runs the client of one language.
type program struct {
	language string
	command  []string
}

// programs returns the program with this name in each language.
func (o Options) programs(name string) []program {
	return []program{
		{"TypeScript", []string{o.Node, filepath.Join(o.Dir, "js", "dist", name+".js")}},
		{"Python", []string{filepath.Join(o.Python, "bin", "python"), "-B", filepath.Join(o.Dir, "python", name+".py")}},
	}
}

// check starts a cluster and its load balancer, and holds the conversation through the program.
func (p program) check(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "mcp-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys := cluster.NewKeyFile(o.BinDir, dir)
	operator, err := keys.AddOperator(ctx)
	if err != nil {
		return err
	}
	key, err := keys.Add(ctx, "assistant", accountID.String(), "--chats", customer)
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 3, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{"--api-keys-file", keys.Path}})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			fmt.Fprintf(o.Out, "end of the nodes' logs:\n%s\n", c.Tails())
		}
		err = errors.Join(err, c.Close())
	}()
	if err := addPhones(ctx, c, operator); err != nil {
		return err
	}

	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		return err
	}
	defer port.Close()
	haproxy, err := balancer.Start(ctx, o.HAProxyConfig, port.Address(), c)
	if err != nil {
		return err
	}
	defer haproxy.Kill()

	assistant, err := startClient(ctx, p.command, "http://"+port.Address()+"/mcp", key)
	if err != nil {
		return err
	}
	talk := conversation{cluster: c, operator: operator, assistant: assistant, out: o.Out}
	if err := errors.Join(talk.run(ctx), assistant.close()); err != nil {
		return err
	}
	fmt.Fprintf(o.Out, "ok      the %s client (protocol %s) reads, waits and replies through HAProxy while two owners are killed\n",
		p.language, assistant.greeting.Protocol)
	return nil
}

// addPhones links the account, and adds the phones that write to it.
func addPhones(ctx context.Context, c *cluster.Cluster, operatorKey string) error {
	api := c.Client()
	api.APIKey = operatorKey
	if _, err := cluster.Pair(ctx, api, c.Emulator, accountID, cluster.NumberOf(accountID)); err != nil {
		return err
	}
	if _, err := c.Emulator.AddPhone(ctx, customer, "Ana"); err != nil {
		return err
	}
	_, err := c.Emulator.AddPhone(ctx, stranger, "Ben")
	return err
}
