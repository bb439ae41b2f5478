package openapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/offline"
	"session-manager/node/ownership"
)

// ErrMissing says that schemathesis has to be installed first.
var ErrMissing = errors.New("schemathesis is missing: run make check-api")

// Options of a run.
type Options struct {
	BinDir   string // of the programs
	Document string // router/openapi.yaml
	Dir      string // bench/interop/openapi
	Python   string // virtual environment that has schemathesis
	Seed     int    // of what is made up
	Requests int    // that are made up for each operation, at most; edge cases come on top
	Out      io.Writer
	Limit    time.Duration // for the whole run
}

// clientes are paired; requests name others too.
var clientes = []ownership.Cliente{51, 52, 53}

// Run starts a cluster of three nodes that ask for an API key, and has schemathesis judge one of them. It returns an error where that finds
// anything, and where a node has panicked. Nothing is left running or on disk. Run fails unless offline.Command started this process.
func Run(ctx context.Context, o Options) (err error) {
	if err := offline.Enter(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	judge := filepath.Join(o.Python, "bin", "schemathesis")
	if _, err := os.Stat(judge); err != nil {
		return ErrMissing
	}
	dir, err := os.MkdirTemp("", "openapi-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	file := filepath.Join(dir, "keys")
	key, err := exec.CommandContext(ctx, filepath.Join(o.BinDir, "session-manager"), "keys", "make", "--file", file, "--name", "judge",
		"--clientes", "*,operator").Output()
	if err != nil {
		return fmt.Errorf("make an API key: %w", err)
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 3, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate, cluster.FilesPrivate, "--api-keys-file", file}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	client := c.Client()
	client.APIKey = strings.TrimSpace(string(key))
	if _, err := c.Emulator.AddPhone(ctx, "5491100000001", "Ana"); err != nil { // whom the document's examples name
		return err
	}
	var pairing errgroup.Group
	for _, cliente := range clientes {
		pairing.Go(func() error {
			_, err := cluster.Pair(ctx, client, c.Emulator, cliente, cluster.NumberOf(cliente))
			return err
		})
	}
	if err := pairing.Wait(); err != nil {
		return err
	}
	const fresh = ownership.Cliente(54)
	if _, err := c.Emulator.AddPhone(ctx, cluster.NumberOf(fresh), "Eva"); err != nil {
		return err
	}
	made := exec.CommandContext(ctx, filepath.Join(o.BinDir, "api-client"), c.Nodes()[1].URL(), client.APIKey, fresh.String(),
		cluster.NumberOf(fresh), c.EmulatorURL())
	made.Stdout, made.Stderr = o.Out, o.Out
	if err := made.Run(); err != nil {
		return fmt.Errorf("a client made of the document: %w", err)
	}
	document, end, err := withLocalURLs(o.Document, dir)
	if err != nil {
		return err
	}
	defer end()
	run := exec.CommandContext(ctx, judge, "--config-file", filepath.Join(o.Dir, "schemathesis.toml"), "run", document,
		"--url", c.Nodes()[0].URL(), "--header", "Authorization: Bearer "+client.APIKey,
		"--phases", "examples,coverage,fuzzing", "--max-examples", strconv.Itoa(o.Requests), "--seed", strconv.Itoa(o.Seed),
		"--request-timeout", "30",
		"--exclude-path", "/events") // a stream without end
	run.Dir = dir
	run.Stdout, run.Stderr = o.Out, o.Out
	if err := run.Run(); err != nil {
		return fmt.Errorf("schemathesis: %w", err)
	}
	if logs := c.Tails(); strings.Contains(logs, "panic") {
		return fmt.Errorf("a node has panicked:\n%s", logs)
	}
	return nil
}

// These are how the document describes URLs that nodes call, and proxies.
var (
	webAddress = regexp.MustCompile(`pattern: "\^https\?://[^"]*"`)
	proxy      = regexp.MustCompile(`pattern: "\^\(\(socks5\|http\)://[^"]*"`)
)

// withLocalURLs writes a copy of the document into dir in which URLs and proxies lead to a server of this process, so that requests with
// them can succeed. Calling end stops that server.
func withLocalURLs(document, dir string) (copied string, end func(), err error) {
	text, err := os.ReadFile(document)
	if err != nil {
		return "", nil, err
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodConnect {
			http.Error(w, "no proxy", http.StatusBadGateway)
			return
		}
		_, _ = io.WriteString(w, cmp.Or(r.URL.Query().Get("hub.challenge"), "a file")) // an endpoint confirms its webhook by that
	}))
	here := strings.ReplaceAll(server.URL, ".", "[.]")
	text = webAddress.ReplaceAllLiteral(text, []byte(`pattern: "^`+here+`/[a-z]{0,9}$"`))
	text = proxy.ReplaceAllLiteral(text, []byte(`pattern: "^(`+here+`)?$"`))
	examples := strings.NewReplacer("https://hub.example", server.URL, "socks5://user:password@proxy.example:1080", server.URL)
	copied = filepath.Join(dir, "openapi.yaml")
	return copied, server.Close, os.WriteFile(copied, []byte(examples.Replace(string(text))), 0o600)
}
