package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
)

func configWith(t *testing.T, text string) (flag string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return "--config=" + path
}

func TestConfigKeepsTheSpellingOfTexts(t *testing.T) {
	for _, text := range []string{"2027", "00123456", "1.10", "1e3", "2027-01-02", "off"} {
		o := parseOptions(t, configWith(t, "device-name: &name "+text+"\nallowed-host: [*name, a]"))
		if o.DeviceName != text || !slices.Equal(o.AllowedHosts, []string{text, "a"}) {
			t.Errorf("%s became %q and %q", text, o.DeviceName, o.AllowedHosts)
		}
	}
}

func TestDurationWithoutUnitKeepsItsDefault(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"48": 24 * time.Hour, "0.5": 24 * time.Hour, "48h": 48 * time.Hour, "0": 0, "2000000000": 2 * time.Second, "5us": 5 * time.Microsecond,
	} {
		if got := parseOptions(t, configWith(t, "webhook-max-age: "+text)).Webhooks.Timing.MaxAge; got != want {
			t.Errorf("%s became %v, want %v", text, got, want)
		}
	}
}

func TestNodeStartsAndWarnsOfAMissingUnit(t *testing.T) {
	t.Parallel()
	var out syncbuffer.Buffer
	args := nodeArgs(t, configWith(t, "send-pace: 2000\nwebhook-max-age: 48h"))
	node := programCommand(t, "node", append([]string{"serve"}, args...)...)
	node.Stdout = &out
	node.Stderr = &out
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	defer node.Wait()
	defer node.Process.Kill()

	for _, want := range []string{"--send-pace: 2000: missing unit", "ready listen="} {
		testwait.Eventually(t, want, func() bool { return strings.Contains(out.String(), want) })
	}
	if strings.Contains(out.String(), "webhook-max-age") {
		t.Errorf("the node warns of a valid duration:\n%s", out.String())
	}
}

func TestRetentionWithoutUnitStopsANode(t *testing.T) {
	var out bytes.Buffer
	args := append([]string{"serve"}, nodeArgs(t, configWith(t, "events-retention: 30"))...)

	if code := run(args, &out, &out); code != 2 || !strings.Contains(out.String(), "missing unit") {
		t.Errorf("exit %d: %s", code, &out)
	}
}

func TestCheckConfigNamesMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"send-pace: 2000":                  "--send-pace: 2000: missing unit",
		"events-retention: 30d":            "--events-retention",
		"lease-ttl: 1s":                    "--lease-ttl",
		"device-name: false":               "in quotes",
		"tls-cert-file: cert":              "--tls-key-file: required",
		"{admin-key: a, api-keys-file: b}": "can't be combined",
	} {
		var out bytes.Buffer
		args := append([]string{"serve", "--check-config", configWith(t, text)}, noWhatsApp(t)...)

		if code := run(args, &out, &out); code != 2 || !strings.Contains(out.String(), want) {
			t.Errorf("%s: exit %d, %q; want 2 and %s", text, code, &out, want)
		}
	}
}

func TestCheckConfigNeedsAndCreatesNoFile(t *testing.T) {
	dir := t.TempDir()
	text := "{store: 'postgres://127.0.0.1:1/x', etcd: ['127.0.0.1:1'], etcd-user: x, transcribe-url: 'http://127.0.0.1:1', " +
		"send-pace: 0, account-storage: 0}"
	args := append([]string{"serve", "--check-config", configWith(t, text), "--ffmpeg", dir + "/ffmpeg", "--data", dir}, noWhatsApp(t)...)
	for _, command := range commandModel(t).Children {
		for _, flag := range command.Flags {
			if command.Name == "serve" && flag.Tag.Type == "path" && flag.Name != "api-keys-file" {
				args = append(args, "--"+flag.Name, filepath.Join(dir, flag.Name))
			}
		}
	}

	var out bytes.Buffer
	if code := run(args, &out, &out); code != 0 {
		t.Errorf("exit %d: %s", code, &out)
	}
	if created, err := os.ReadDir(dir); err != nil || len(created) > 0 {
		t.Errorf("the check created %v: %v", created, err)
	}
}
