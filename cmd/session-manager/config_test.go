package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A mistake in a file, a flag or the environment results in exit code 2 and one line that identifies it.
func TestConfigErrorsNameTheirCause(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	node := append(noWhatsApp(t), "--listen", "127.0.0.1:0")
	serve := func(args ...string) []string { return append([]string{"serve", "--data", t.TempDir()}, args...) }
	config := func(text string) []string {
		return serve("--config", write(fmt.Sprintf("%x.yaml", text), text))
	}
	file := write("file", strings.Repeat("no database ", 100))
	for want, args := range map[string][]string{
		"serve-strat-rate":                  config("serve:\n  strat-rate: 7\n"),
		"unknown key liste":                 config("liste: 127.0.0.1:0\n"),
		"serve-a, serve-b":                  config("serve: {a: 1, b: [2]}\n"),
		"unknown key serv":                  config("serv: 1\n"),
		"--start-rate":                      config("start-rate: fast\n"),
		"unknown key start-rate":            config("start-rate: {a: 1}\n"),
		"--config":                          config("serve: [1\n"),
		"none.yaml":                         serve("--config", filepath.Join(dir, "none.yaml")),
		`--listen: "127.0.0.1:99999": port`: serve("--listen", "127.0.0.1:99999"),
		"--peer-listen":                     serve("--peer-listen", "127.0.0.1:-1"),
		"--public-url":                      serve("--public-url", "whatsapp.example"),
		"--gossip-listen":                   serve("--gossip-listen", "127.0.0.1:70000"),
		"--peer-advertise":                  serve("--peer-advertise", "10.0.0.1:70000"),
		"--etcd: expected":                  serve("--etcd", "http://127.0.0.1:70000"),
		"--whatsapp-endpoint: \"127.0.0.1:70000": serve("--whatsapp-endpoint", "ws://127.0.0.1:70000/ws/chat", "--whatsapp-root-key",
			strings.Repeat("a", 64)),
		"5s to 1m0s":                          serve("--lease-ttl", "1s"),
		"got 4s":                              serve("--lease-ttl", "4s"),
		"--etcd-user, --etcd-password-file":   serve("--etcd", "http://127.0.0.1:1", "--etcd-user", "x"),
		"--etcd-key-file: required":           serve("--etcd", "http://127.0.0.1:1", "--etcd-cert-file", file),
		"--etcd: required with":               serve("--etcd-ca-file", file),
		"--cluster-secret-second-file":        serve("--cluster-secret-second-file", file),
		"--gossip-listen, --gossip-advertise": append(serve(node...), "--gossip-advertise", "127.0.0.1:7000"),
		"--store: the database cannot":        append(serve(node...), "--store", "sqlite:"+file),
		"is a directory":                      append(serve(node...), "--store", "sqlite:"+dir),
		"invalid URL":                         append(serve(node...), "--store", "postgres://user@host:70000/x"),
		"PG variable: open": append(serve(node...), "--store",
			"postgres://user@127.0.0.1:1/x?sslmode=verify-full&sslrootcert="+filepath.Join(dir, "none")),
		"--store-password-file: requires": serve("--store-password-file", file),
		"--store-password-file: open": serve("--store", "postgres://u@127.0.0.1:1/x", "--store-password-file",
			filepath.Join(dir, "none")),
		"--data":                          append(serve(node...), "--data", file),
		"--url":                           {"status", "--url", "127.0.0.1:3001"},
		"--url: \"http://127.0.0.1:99999": {"status", "--url", "http://127.0.0.1:99999"},
		"--key-file":                      {"status", "--url", "http://127.0.0.1:1", "--key-file", filepath.Join(dir, "none")},
		"one line with the API key":       {"status", "--url", "http://127.0.0.1:1", "--key-file", file},
		"--clientes":                      {"keys", "make", "--file", filepath.Join(dir, "keys"), "--name", "x"},
		"must cover all accounts": {"keys", "make", "--file", filepath.Join(dir, "keys"), "--name", "x", "--clientes",
			"51,operator"},
		`--scopes: unknown scope "write"`: {"keys", "make", "--file", filepath.Join(dir, "keys"), "--name", "x", "--clientes", "51",
			"--scopes", "read,write"},
	} {
		var out, errOut bytes.Buffer
		code := run(args, &out, &errOut)
		last := errOut.String()
		last = last[strings.LastIndex(strings.TrimSuffix(last, "\n"), "\n")+1:] // skip the node's log
		if code != 2 || !strings.HasPrefix(last, "session-manager: ") || !strings.Contains(last, want) {
			t.Errorf("%v: exit %d, %q; want 2 and one line with %s", args, code, errOut.String(), want)
		}
	}
}

func TestConfigKeysMayBeNestedOrTopLevel(t *testing.T) {
	for _, text := range []string{"serve:\n  start-rate: 7\n", "start-rate: 7\nserve:\n", "serve-start-rate: 7\n",
		"url: http://127.0.0.1:1\nserve: {start-rate: 7}\n"} {
		file := filepath.Join(t.TempDir(), "config.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if o := parseOptions(t, "--config", file); o.StartRate != 7 {
			t.Errorf("%q: got start rate %d, want 7", text, o.StartRate)
		}
	}
}

func TestVersionFlag(t *testing.T) {
	var out, errOut bytes.Buffer
	if code := run([]string{"--version"}, &out, &errOut); code != 0 || !strings.HasPrefix(out.String(), "session-manager ") {
		t.Errorf("exit %d, %q, %q", code, out.String(), errOut.String())
	}
}

// Access to all accounts doesn't make a key an operator key; the operator scope must be requested explicitly.
func TestOperatorScopeIsExplicit(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keys")
	command := func(args ...string) string {
		var out, errOut bytes.Buffer
		if code := run(append(append([]string{"keys"}, args...), "--file", file), &out, &errOut); code != 0 {
			t.Fatalf("%v: exit %d, %s", args, code, errOut.String())
		}
		return strings.TrimSpace(out.String())
	}
	hub := command("make", "--name", "hub", "--clientes", "*")
	admin := command("make", "--name", "admin", "--clientes", "*,operator")
	if list := command("list"); !strings.Contains(list, ",operator") || strings.Count(list, "operator") != 1 {
		t.Errorf("want exactly one operator key, got\n%s", list)
	}
	addrs := startNode(t, "--api-keys-file", file)
	for key, want := range map[string]int{hub: 1, admin: 0} {
		path := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(path, []byte(key+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var out, errOut bytes.Buffer
		if code := run([]string{"status", "--url", "http://" + addrs.Public, "--key-file", path}, &out, &errOut); code != want {
			t.Errorf("exit %d, want %d: %s", code, want, errOut.String())
		}
	}
}
