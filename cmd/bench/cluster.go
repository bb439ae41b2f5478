package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"session-manager/bench/testkit/cluster"
)

type clusterCommand struct {
	BinDir   string `default:"bin" type:"path" help:"Directory of session-manager, etcd and whatsapp-emulator."`
	Nodes    int    `default:"3" help:"How many nodes."`
	Emulator bool   `help:"Start the WhatsApp emulator too, and point the nodes at it. Default: the real WhatsApp."`
	Keys     string `name:"api-keys-file" type:"path" placeholder:"FILE" help:"Ask callers for one of these keys."`
	Store    string `default:"sqlite" enum:"sqlite,postgres" help:"Credential store: ${enum}. postgres is a throw-away server."`
}

// recipient is the phone number that the examples in README.md send to.
const recipient = "5491100000001"

// Run runs a cluster until ctx is done, and then removes its data.
func (c *clusterCommand) Run(ctx context.Context, log *slog.Logger) error {
	if c.Nodes < 1 {
		return fmt.Errorf("--nodes: %d, want 1 or more", c.Nodes)
	}
	args := []string{cluster.AllowPrivate} // allow webhooks to endpoints on this machine
	if c.Keys != "" {
		args = append(args, "--api-keys-file", c.Keys)
	}
	running, err := cluster.Start(ctx, cluster.Options{
		Nodes: c.Nodes, BinDir: c.BinDir, Store: c.Store, Emulator: c.Emulator, Log: log,
		NodeArgs: args,
	})
	if err != nil {
		return err
	}
	if c.Emulator {
		for _, phone := range []string{cluster.NumberOf(51), recipient} {
			if _, err := running.Emulator.AddPhone(ctx, phone, ""); err != nil {
				return errors.Join(err, running.Close())
			}
		}
	}
	fmt.Println("up until Ctrl-C, then gone with all that is stored:")
	running.PrintAddresses(os.Stdout)
	c.printExamples(os.Stdout, running.Nodes()[0].URL(), running.EmulatorURL())
	running.ReportExits(ctx, os.Stdout)
	return running.Close()
}

// printExamples prints commands to try, in an order in which they work.
func (c *clusterCommand) printExamples(w io.Writer, url, emulator string) {
	first, second := cluster.NumberOf(51), cluster.NumberOf(52)
	headersFor := func(account int) string {
		header := fmt.Sprintf("-H 'X-Cliente-Id: %d'", account)
		if c.Keys != "" {
			header += ` -H "X-API-Key: $KEY"` // the file holds only hashes
		}
		return header
	}
	fmt.Fprintf(w, "try:\n    curl %s %s/status\n", headersFor(51), url)
	fmt.Fprintf(w, "    %s status --url %s\n", filepath.Join(c.BinDir, "session-manager"), url)
	if !c.Emulator {
		return
	}
	fmt.Fprintf(w, "pair the account, by an emulated phone that scans the code, and write to another phone:\n")
	fmt.Fprintf(w, "    curl -s %s %s/qr-code | curl %s/phones/%s/scan -d @-\n", headersFor(51), url, emulator, first)
	fmt.Fprintf(w, "    curl %s %s/send -d '{\"to\":%q,\"message\":\"hola\"}'\n", headersFor(51), url, recipient)
	fmt.Fprintf(w, "    curl %s/phones/%s/inbox\n", emulator, recipient)
	fmt.Fprintf(w, "have that phone write to the account, and the message posted to a program of yours, or shown by the node:\n")
	fmt.Fprintf(w, "    curl %s %s/webhooks -d '{\"url\":\"http://127.0.0.1:8080/\",\"events\":[\"message\"]}'\n", headersFor(51), url)
	fmt.Fprintf(w, "    curl %s/phones/%s/messages -d '{\"to\":%q,\"text\":\"hola\"}'\n", emulator, recipient, first)
	fmt.Fprintf(w, "    curl %s %s/chats/%s/messages\n", headersFor(51), url, recipient)
	fmt.Fprintf(w, "another account needs a phone of its own; this one is paired by a code that its user types in:\n")
	fmt.Fprintf(w, "    curl %s/phones -d '{\"number\":%q}'\n", emulator, second)
	fmt.Fprintf(w, "    curl -s %s %s/pairing-code -d '{\"phone\":%q}' | curl %s/phones/%s/code -d @-\n",
		headersFor(52), url, second, emulator, second)
	fmt.Fprintf(w, "what else phones do:\n    curl %s/calls\n", emulator)
}
