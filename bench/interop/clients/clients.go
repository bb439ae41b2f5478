// Package clients checks that API clients generated from router/openapi.yaml work, because a generator's exit code doesn't show that.
//
// The directories python and typescript each have a program that uses only its generated client. The program sends a text and a file,
// reads an error's code, waits for a file as the reply, and writes that file to standard output. "make clients" generates the clients
// and calls [Run]. The generators are pinned, and are used only for testing.
package clients

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const accountID = ownership.Cliente(51)

// document is the file that is sent in both directions. It isn't valid UTF-8, so a client that treats it as text corrupts it.
var document = []byte("%PDF-1.4\n%\xe2\xe3\xcf\xd3\x00\xff\r\n%%EOF\n")

// Options configures a run.
type Options struct {
	BinDir string // directory of the programs
	Dir    string // bench/interop/clients
	Python string // virtual environment with the dependencies of the Python client
	Out    io.Writer
	Limit  time.Duration // timeout for the whole run
}

// program is the test program of one language.
type program struct {
	language  string
	recipient string // the phone that it talks to
	command   []string
}

// Run starts a node with an emulator, and runs each language's program with an API key for one account. It always stops its processes
// and removes their files.
func Run(ctx context.Context, o Options) (err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limit, fmt.Errorf("the run took longer than %v", o.Limit))
	defer cancel()
	dir, err := os.MkdirTemp("", "clients-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	keys := cluster.NewKeyFile(o.BinDir, dir)
	key, err := keys.Add(ctx, "client", accountID.String())
	if err != nil {
		return err
	}
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 1, BinDir: o.BinDir, Dir: dir, Emulator: true, FewPrekeys: true,
		NodeArgs: []string{cluster.AllowPrivate, "--api-keys-file", keys.Path}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	client := c.Client()
	client.APIKey = key
	if _, err := cluster.Pair(ctx, client, c.Emulator, accountID, cluster.NumberOf(accountID)); err != nil {
		return err
	}
	for _, p := range []program{
		{"Python", "5491100000001", []string{filepath.Join(o.Python, "bin", "python"), "-B", filepath.Join(o.Dir, "python", "main.py")}},
		{"TypeScript", "5491100000002", []string{"node", filepath.Join(o.Dir, "typescript", "dist", "main.js")}},
	} {
		if err := p.check(ctx, c, client.APIKey); err != nil {
			return fmt.Errorf("%s: %w\n%s", p.language, err, c.Tails())
		}
		fmt.Fprintf(o.Out, "ok      the %s client sends a text and a file, reads an error and an event, and downloads a file\n", p.language)
	}
	return checkGuide(ctx, o, c.Nodes()[0].URL(), key)
}

// check runs the program with the document on its standard input, and acts as its recipient.
func (p program) check(ctx context.Context, c *cluster.Cluster, key string) error {
	if _, err := c.Emulator.AddPhone(ctx, p.recipient, "Ana"); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		command := exec.CommandContext(ctx, p.command[0], p.command[1:]...)
		command.Env = append(os.Environ(), "NODE_URL="+c.Nodes()[0].URL(), "API_KEY="+key, "RECIPIENT="+p.recipient)
		var stderr bytes.Buffer
		command.Stdin, command.Stderr = bytes.NewReader(document), &stderr
		downloaded, err := command.Output()
		if err != nil {
			return fmt.Errorf("%w\n%s", err, &stderr)
		}
		if !bytes.Equal(downloaded, document) {
			return fmt.Errorf("downloaded %q, want %q", downloaded, document)
		}
		return nil
	})
	group.Go(func() error { return p.reply(ctx, c) })
	return group.Wait()
}

// reply waits until the recipient has the text and the intact document, and then sends the document back.
func (p program) reply(ctx context.Context, c *cluster.Cluster) error {
	sum := sha256.Sum256(document)
	err := testkit.Await(ctx, "the text and the file", func(ctx context.Context) (bool, string, error) {
		inbox, err := c.Emulator.Inbox(ctx, p.recipient)
		hasText := slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.Text == "Hello from "+p.language })
		hasFile := slices.ContainsFunc(inbox, func(m phone.Message) bool {
			return m.File != nil && m.File.Filename == "invoice.pdf" && m.File.SHA256 == hex.EncodeToString(sum[:])
		})
		return hasText && hasFile, fmt.Sprintf("%+v", inbox), err
	})
	if err != nil {
		return err
	}
	_, err = c.Emulator.Write(ctx, p.recipient, phone.SendRequest{To: cluster.NumberOf(accountID), Type: "document",
		File: &phone.Attachment{Data: document, Mimetype: "application/pdf", Filename: "signed.pdf"}})
	return err
}
