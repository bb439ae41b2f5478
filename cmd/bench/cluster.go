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
	BinDir   string `default:"bin" type:"path" help:"${bin_dir}"`
	Nodes    int    `default:"3" help:"Number of nodes."`
	Emulator bool   `help:"Start the WhatsApp emulator and connect the nodes to it. By default, they connect to the real WhatsApp."`
	Keys     string `name:"api-keys-file" type:"path" placeholder:"FILE" help:"Require one of the API keys in this file."`
	Store    string `default:"sqlite" enum:"sqlite,postgres" help:"Database: ${enum}. postgres starts a temporary server."`
}

// recipient is the phone number that the examples in README.md send to.
const recipient = "5491100000001"

// Run runs a cluster until ctx is done, and then removes its data.
func (c *clusterCommand) Run(ctx context.Context, log *slog.Logger) error {
	if c.Nodes < 1 {
		return fmt.Errorf("--nodes must be at least 1, got %d", c.Nodes)
	}
	args := []string{cluster.AllowPrivate} // allow webhooks to endpoints on this machine
	if c.Keys != "" {
		args = append(args, "--api-keys-file", c.Keys)
	}
	if c.Emulator {
		args = append(args, "--emulator-console")
	}
	running, err := cluster.Start(ctx, cluster.Options{
		Nodes: c.Nodes, BinDir: c.BinDir, Store: c.Store, Emulator: c.Emulator, Log: log,
		NodeArgs: args,
	})
	if err != nil {
		return err
	}
	if c.Emulator {
		for phone, name := range map[string]string{cluster.NumberOf(51): "Account 51", recipient: "Ana"} {
			if _, err := running.Emulator.AddPhone(ctx, phone, name); err != nil {
				return errors.Join(err, running.Close())
			}
		}
	}
	fmt.Println("The cluster is running. Press Ctrl-C to stop it and delete its data.")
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
	fmt.Fprintf(w, "Check an account and the cluster:\n    curl %s %s/status\n", headersFor(51), url)
	fmt.Fprintf(w, "    %s status --url %s\n", filepath.Join(c.BinDir, "session-manager"), url)
	if !c.Emulator {
		return
	}
	fmt.Fprintf(w, "Open %s, and choose \"Link an emulated phone\" to play both sides of a chat and try a failover.\n", url)
	fmt.Fprintf(w, "Or link the account by scanning its QR code with an emulated phone, then send a message:\n")
	fmt.Fprintf(w, "    curl -s %s %s/qr-code | curl %s/phones/%s/scan -d @-\n", headersFor(51), url, emulator, first)
	fmt.Fprintf(w, "    curl %s %s/send -d '{\"to\":%q,\"message\":\"hola\"}'\n", headersFor(51), url, recipient)
	fmt.Fprintf(w, "    curl %s/phones/%s/inbox\n", emulator, recipient)
	fmt.Fprintf(w, "Register a webhook, send a message to the account, and list the chat's messages:\n")
	fmt.Fprintf(w, "    curl %s %s/webhooks -d '{\"url\":\"http://127.0.0.1:8080/\",\"events\":[\"message\"]}'\n", headersFor(51), url)
	fmt.Fprintf(w, "    curl %s/phones/%s/messages -d '{\"to\":%q,\"text\":\"hola\"}'\n", emulator, recipient, first)
	fmt.Fprintf(w, "    curl %s %s/chats/%s/messages\n", headersFor(51), url, recipient)
	fmt.Fprintf(w, "Create a second phone and link another account with a pairing code:\n")
	fmt.Fprintf(w, "    curl %s/phones -d '{\"number\":%q}'\n", emulator, second)
	fmt.Fprintf(w, "    curl -s %s %s/pairing-code -d '{\"phone\":%q}' | curl %s/phones/%s/code -d @-\n",
		headersFor(52), url, second, emulator, second)
	fmt.Fprintf(w, "List the emulator's API endpoints:\n    curl %s/calls\n", emulator)
}
