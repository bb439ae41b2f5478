package main

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/syncbuffer"
)

// An invalid flag results in exit code 2 and one line that names the flag.
func TestBadConfiguration(t *testing.T) {
	short := filepath.Join(t.TempDir(), "short")
	if err := os.WriteFile(short, []byte("too short"), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, args := range map[string][]string{
		"--nope":                    {"--nope"},
		"--listen":                  {"--listen", "nonsense"},
		"--transcribe-url":          {"--transcribe-url", "nonsense"},
		"--transcribe-key-file":     {"--transcribe-key-file", short},
		"--transcribe-minutes":      {"--transcribe-minutes", "0"},
		"--insecure":                {"--listen", "0.0.0.0:3001"},
		"--ffmpeg":                  {"--ffmpeg", filepath.Join(t.TempDir(), "missing")},
		"--account-storage":         {"--account-storage", "500"},
		"--node-name":               {"--node-name", "a b"},
		"--peer-listen":             {"--peer-listen", "x"},
		"--gossip-advertise":        {"--gossip-advertise", "x"},
		"--cluster-secret-file":     {"--cluster-secret-file", short},
		"required when":             {"--peer-listen", "0.0.0.0:7001"},
		"--etcd":                    {"--etcd", "ftp://x"},
		"--etcd-prefix":             {"--etcd-prefix", "x"},
		"--etcd-ca-file":            {"--etcd-ca-file", short},
		"--store":                   {"--store", "mysql://x"},
		"and 1000, got 1":           {"--store-connections", "1"},
		"--store-key-file":          {"--store-key-file", short},
		"--store-connections":       {"--store-connections", "1001"},
		"--whatsapp-root-key":       {"--whatsapp-endpoint", "ws://127.0.0.1:1/ws/chat", "--whatsapp-root-key", "abc"},
		"console: requires":         {"--emulator-console"},
		"key: requires":             {"--whatsapp-root-key", strings.Repeat("a", 64)},
		"--whatsapp-endpoint":       {"--whatsapp-endpoint", "http://x", "--whatsapp-root-key", strings.Repeat("a", 64)},
		"--whatsapp-version":        {"--whatsapp-version", "1045649367"},
		"--trusted-listen":          {"--trusted-listen", "nonsense"},
		"--trusted-proxy":           {"--trusted-proxy", "nonsense"},
		"all interfaces":            {"--trusted-listen", "0.0.0.0:3002"},
		":3002 binds all":           {"--trusted-listen", ":3002"},
		"[::]:3002 binds all":       {"--trusted-listen", "[::]:3002"},
		"--pprof-listen":            {"--pprof-listen", "nonsense"},
		"0.0.0.0:6060 is reachable": {"--pprof-listen", "0.0.0.0:6060", "--insecure"},
		":6060 is reachable":        {"--pprof-listen", ":6060"},
		"--api-keys-file":           {"--api-keys-file", short},
		"got 1s":                    {"--lease-ttl", "1s"},
		"whole seconds":             {"--lease-ttl", "4500ms"},
		"--lease-ttl":               {"--lease-ttl", "61s"},
		"--drain-timeout":           {"--drain-timeout", "0s"},
		"--idempotency-ret":         {"--idempotency-retention", "59m"},
		"got -1h0m0s":               {"--idempotency-retention=-1h"},
		"--events-retention":        {"--events-retention", "59m"},
		"--start-rate":              {"--start-rate", "-1"},
		"--idle-timeout":            {"--idle-timeout", "0s"},
		"--log-level":               {"--log-level", "loud"},
		"--log-format":              {"--log-format", "xml"},
	} {
		var out, errOut bytes.Buffer
		code := run(append([]string{"serve"}, args...), &out, &errOut)
		if code != 2 || strings.Count(errOut.String(), "\n") != 1 || !strings.Contains(errOut.String(), flag) {
			t.Errorf("%v: exit %d, %q; want 2 and one line with %s", args, code, errOut.String(), flag)
		}
	}
}

// parseOptions parses and validates args as the serve command does.
func parseOptions(t *testing.T, args ...string) app.Options {
	t.Helper()
	var c cli
	parser, err := newParser(&c, kong.Vars{"hostname": "host"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(append([]string{"serve"}, args...)); err != nil {
		t.Fatal(err)
	}
	o, err := c.Serve.options()
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestDefaults(t *testing.T) {
	o := parseOptions(t)
	if o.Listen != "127.0.0.1:3001" || o.Name != "host" || o.PeerListen != "127.0.0.1:0" || o.Etcd.Prefix != "/session-manager/" ||
		o.WhatsAppEndpoint != "" || o.Data == "" || o.StoreConnections != 16 || o.StartRate != 100 || o.ProfileListen != "" ||
		o.Retention.Hours() != 7*24 || o.EventsRetention != nil ||
		o.IdleTimeout.Seconds() <= 600 { // some load balancers keep idle connections for 600 s
		t.Errorf("%+v", o)
	}
}

// Private proxy addresses have their own flag, which defaults to --webhook-allow-private.
func TestPrivateProxies(t *testing.T) {
	for args, want := range map[string]bool{
		"": false, "--webhook-allow-private": true, "--proxy-allow-private": true,
		"--webhook-allow-private --no-proxy-allow-private": false,
	} {
		o := parseOptions(t, strings.Fields(args)...)
		if o.PrivateProxies != want || o.Webhooks.AllowPrivate != strings.Contains(args, "webhook") {
			t.Errorf("%q: proxies %v, webhooks %v", args, o.PrivateProxies, o.Webhooks.AllowPrivate)
		}
	}
	t.Setenv("SESSION_MANAGER_PROXY_ALLOW_PRIVATE", "false")
	if o := parseOptions(t, "--webhook-allow-private"); o.PrivateProxies {
		t.Error("SESSION_MANAGER_PROXY_ALLOW_PRIVATE was ignored")
	}
}

// Webhooks may use loopback addresses if all callers are on this machine, unless a flag says otherwise.
func TestLocalWebhooks(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "keys")
	var out, errOut bytes.Buffer
	if code := run([]string{"keys", "make", "--file", keys, "--name", "hub", "--clientes", "51"}, &out, &errOut); code != 0 {
		t.Fatal(errOut.String())
	}
	for args, want := range map[string]bool{
		"": true, "--listen [::1]:3001": true, "--trusted-listen 127.0.0.1:3002": true,
		"--webhook-allow-private": false, "--no-webhook-allow-private": false, "--api-keys-file " + keys: false,
		"--listen 0.0.0.0:3001 --insecure": false, "--trusted-listen 10.0.0.1:3002": false, "--etcd http://127.0.0.1:2379": false,
		"--peer-listen 0.0.0.0:7001 --insecure": false, "--gossip-listen 0.0.0.0:7946 --insecure": false,
		"--allowed-host app.example": false, "--public-url https://app.example": false, "--cors-origin https://app.example": false,
	} {
		o := parseOptions(t, strings.Fields(args)...)
		if o.Webhooks.AllowLoopback != want || o.PrivateProxies != (args == "--webhook-allow-private") {
			t.Errorf("%q: loopback %v, want %v; private proxies %v", args, o.Webhooks.AllowLoopback, want, o.PrivateProxies)
		}
	}
}

// The flags of a cluster come first in serve's help, and each flag is in a group.
func TestServeHelpIsGrouped(t *testing.T) {
	var out, errOut bytes.Buffer
	if code := run([]string{"serve", "--help"}, &out, &errOut); code != 0 {
		t.Fatal(errOut.String())
	}
	intro, rest, _ := strings.Cut(out.String(), "\n"+helpGroups[0].Title+":\n")
	if !strings.Contains(intro, "\nExamples:\n") || strings.Contains(rest, "\nFlags:\n") {
		t.Errorf("want examples first, and no ungrouped flags:\n%s", out.String())
	}
	cluster, rest, _ := strings.Cut(rest, "\n"+helpGroups[1].Title+":\n")
	for _, flag := range []string{
		"node-name", "listen", "etcd", "store", "peer-listen", "gossip-listen", "cluster-secret-file", "api-keys-file",
	} {
		if !strings.Contains("\n"+cluster, "\n  --"+flag+"=") {
			t.Errorf("--%s is not in the first group", flag)
		}
	}
	for _, group := range helpGroups[2:] {
		if !strings.Contains(rest, "\n"+group.Title+":\n") {
			t.Errorf("group %q is missing", group.Title)
		}
	}
}

func TestOptionsComeFromFlagsEnvironmentAndFile(t *testing.T) {
	t.Setenv("SESSION_MANAGER_NODE_NAME", "from-environment")
	t.Setenv("PORT", "4711")
	file := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(file, []byte("serve:\n  start-rate: 7\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	o := parseOptions(t, "--config", file, "--lease-ttl", "6s")
	if o.Name != "from-environment" || o.Listen != "127.0.0.1:4711" || o.StartRate != 7 || o.Timing.TTL.String() != "6s" {
		t.Errorf("name %s, listen %s, rate %d, TTL %v", o.Name, o.Listen, o.StartRate, o.Timing.TTL)
	}
	if o := parseOptions(t, "--pprof-listen", "localhost:6060"); o.ProfileListen != "localhost:6060" {
		t.Errorf("--pprof-listen: %q", o.ProfileListen)
	}
	if o := parseOptions(t, "--listen", "127.0.0.1:9"); o.Listen != "127.0.0.1:9" {
		t.Errorf("--listen should override PORT, got %s", o.Listen)
	}
}

func TestFlagWithoutSubcommandListsSubcommands(t *testing.T) {
	url := "http://" + freeAddress(t)
	for line, want := range map[string]string{
		"accounts --url URL":             "accounts: expected a subcommand before the flags: list, show, start, stop, logout",
		"accounts --url URL list":        "accounts: expected a subcommand before the flags: list,",
		"webhooks --url URL":             "webhooks: expected a subcommand before the flags: list",
		"keys --file keys":               "keys: expected a subcommand before the flags: make, list, revoke, app-secret",
		"accounts lst --url URL":         `did you mean "list"?`,
		"accounts list --url URL --nope": "(see session-manager accounts list --help)",
		"--nope":                         "unknown flag --nope",
	} {
		if code, text := runCombined(strings.Fields(strings.ReplaceAll(line, "URL", url))...); code != 2 || !strings.Contains(text, want) {
			t.Errorf("%s: exit code %d, %q; want 2 and %q", line, code, text, want)
		}
	}
}

func TestKeysCommand(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keys")
	var out, errOut bytes.Buffer
	if code := run([]string{"keys", "make", "--file", file, "--name", "hub", "--clientes", "51"}, &out, &errOut); code != 0 ||
		!strings.HasPrefix(out.String(), "smk_") {
		t.Fatalf("make: %d %q %q", code, out.String(), errOut.String())
	}
	out.Reset()
	if code := run([]string{"keys", "list", "--file", file}, &out, &errOut); code != 0 || !strings.Contains(out.String(), "hub") {
		t.Errorf("list: %d %q", code, out.String())
	}
	if code := run([]string{"keys", "revoke", "--file", file, "--name", "nobody"}, &out, &errOut); code != 1 {
		t.Errorf("revoking an unknown key: exit %d, want 1", code)
	}
	if code := run([]string{"keys", "make", "--file", file, "--name", "x", "--clientes", "abc"}, &out, &errOut); code != 2 {
		t.Errorf("invalid --clientes: exit %d, want 2", code)
	}
}

// The app secret depends only on the key, which can be given in a file or in the environment.
func TestAppSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(file, []byte("smk_0123456789\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "c5175e0c90acacda05dced2bdb55f1e2a7984eec6af1f940f52f7f3b2951a9d0\n"
	var out, errOut bytes.Buffer
	if code := run([]string{"keys", "app-secret"}, &out, &errOut); code != 2 || !strings.Contains(errOut.String(), "SESSION_MANAGER_API_KEY") {
		t.Errorf("without a key: %d %q", code, errOut.String())
	}
	if code := run([]string{"keys", "app-secret", "--key-file", file}, &out, &errOut); code != 0 || out.String() != want {
		t.Errorf("key in a file: %d %q %q", code, out.String(), errOut.String())
	}
	out.Reset()
	t.Setenv("SESSION_MANAGER_API_KEY", "smk_0123456789")
	if code := run([]string{"keys", "app-secret"}, &out, &errOut); code != 0 || out.String() != want {
		t.Errorf("key in the environment: %d %q", code, out.String())
	}
}

func TestStatusFailsWithoutNode(t *testing.T) {
	var out, errOut bytes.Buffer
	if code := run([]string{"status", "--url", "http://127.0.0.1:1"}, &out, &errOut); code != 1 || strings.Count(errOut.String(), "\n") != 1 {
		t.Errorf("%d %q", code, errOut.String())
	}
}

func TestFirstLogLineHasTheConsoleEvenWithoutFFmpeg(t *testing.T) {
	var log syncbuffer.Buffer
	node := startNodeWith(t, func(o *app.Options) { o.Log = slog.New(slog.NewTextHandler(&log, nil)) }, "--ffmpeg=off")

	first, rest, _ := strings.Cut(log.String(), "\n")
	if !strings.Contains(first, " page=http://"+node.Public+"/ ") || !strings.Contains(rest, "without ffmpeg") {
		t.Errorf("want the console's URL and then the notice about ffmpeg, got:\n%s", log.String())
	}
}
