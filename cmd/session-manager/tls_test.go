package main

import (
	"bytes"
	"crypto/tls"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// An invalid certificate results in exit code 2 and one line that names the flag and the file.
func TestInvalidCertificatesAreRejected(t *testing.T) {
	a, b := ca.New(t), ca.New(t)
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	a.Issue(path("cert"), path("key"), time.Hour)
	a.Issue(path("cert2"), path("key2"), time.Hour)
	a.Issue(path("expired"), path("expired-key"), -time.Minute)
	if err := os.WriteFile(path("garbage"), []byte("-----BEGIN NOTHING-----\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	public := func(cert, key string) []string {
		return []string{"--tls-cert-file", path(cert), "--tls-key-file", path(key)}
	}
	peer := func(cert, key, ca string) []string {
		return []string{"--peer-tls-cert-file", path(cert), "--peer-tls-key-file", path(key), "--peer-tls-ca-file", ca}
	}
	for name, row := range map[string]struct {
		args []string
		want []string
	}{
		"certificate without key":   {public("cert", "key")[:2], []string{"--tls-key-file: required with --tls-cert-file"}},
		"key without certificate":   {public("cert", "key")[2:], []string{"--tls-cert-file: required with --tls-key-file"}},
		"no such file":              {public("none", "key"), []string{"--tls-cert-file", path("none")}},
		"no such key":               {public("cert", "none"), []string{"--tls-key-file", path("none")}},
		"garbage":                   {public("garbage", "key"), []string{"--tls-cert-file", path("garbage")}},
		"another certificate's key": {public("cert", "key2"), []string{"--tls-key-file", path("key2"), "does not match"}},
		"peer: no authority given":  {peer("cert", "key", "")[:4], []string{"--peer-tls-ca-file: required with"}},
		"peer: no such authority":   {peer("cert", "key", path("none")), []string{"--peer-tls-ca-file", path("none")}},
		"peer: another authority":   {peer("cert", "key", b.File), []string{"--peer-tls-cert-file", path("cert"), "unknown authority"}},
		"peer: TLS without files":   {[]string{"--peer-tls=require"}, []string{"--peer-tls: requires --peer-tls-cert-file"}},
		"peer: expired":             {peer("expired", "expired-key", a.File), []string{"--peer-tls-cert-file", path("expired"), "expired"}},
	} {
		t.Run(name, func(t *testing.T) {
			var out, errOut bytes.Buffer
			code := run(append([]string{"serve"}, row.args...), &out, &errOut)
			if code != 2 || strings.Count(errOut.String(), "\n") != 1 {
				t.Errorf("exit %d, %q; want 2 and one line", code, errOut.String())
			}
			for _, part := range row.want {
				if !strings.Contains(errOut.String(), part) {
					t.Errorf("%q lacks %q", errOut.String(), part)
				}
			}
		})
	}
}

// Operator commands work over TLS and on the trusted port. A renewed certificate is picked up without a restart, and an
// invalid one is ignored.
func TestCommandsOverTLS(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	a := ca.New(t)
	dir := t.TempDir()
	cert, key, file := filepath.Join(dir, "cert"), filepath.Join(dir, "key"), filepath.Join(dir, "keys")
	first := a.Issue(cert, key, time.Hour)
	command := func(args ...string) (code int, out, errOut string) {
		var o, e bytes.Buffer
		code = run(args, &o, &e)
		return code, strings.TrimSpace(o.String()), e.String()
	}
	_, apiKey, _ := command("keys", "make", "--file", file, "--name", "admin", "--clientes", "*,operator")
	trusted := freeAddress(t)
	_, addrs := startNodeProcess(t, "--tls-cert-file", cert, "--tls-key-file", key, "--api-keys-file", file, "--trusted-listen", trusted)
	url := "https://" + addrs.Public
	for name, row := range map[string]struct {
		args []string
		code int
		want string
	}{
		"health":               {[]string{"health", "--url", url, "--ca-file", a.File}, 0, ""},
		"health, trusted port": {[]string{"health", "--url", "http://" + trusted}, 0, ""},
		"status":               {[]string{"status", "--url", url, "--ca-file", a.File, "--key", apiKey}, 0, "n1"},
		"status, no key":       {[]string{"status", "--url", url, "--ca-file", a.File}, 1, "API key"},
		"status, trusted port": {[]string{"status", "--url", "http://" + trusted}, 0, "n1"},
		"drain, undone":        {[]string{"drain", "n1", "--undo", "--url", url + "/", "--ca-file", a.File, "--key", apiKey}, 0, ""},
		"system roots":         {[]string{"health", "--url", url}, 1, "unknown authority"},
		"plain HTTP":           {[]string{"health", "--url", "http://" + addrs.Public}, 1, ""},
		"missing CA file":      {[]string{"health", "--url", url, "--ca-file", file + "2"}, 2, "--ca-file"},
		"invalid CA file":      {[]string{"health", "--url", url, "--ca-file", file}, 2, "--ca-file"},
		"keys list":            {[]string{"keys", "list", "--file", file}, 0, "admin"},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errOut := command(row.args...)
			if code != row.code || !strings.Contains(out+errOut, row.want) || strings.Count(errOut, "\n") > 1 {
				t.Errorf("exit %d, %q, %q; want %d, %q", code, out, errOut, row.code, row.want)
			}
		})
	}
	servedSerial := func() *big.Int {
		conn, err := tls.Dial("tcp", addrs.Public, &tls.Config{RootCAs: a.Pool(), MinVersion: tls.VersionTLS12})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0].SerialNumber
	}
	if got := servedSerial(); got.Cmp(first) != 0 {
		t.Errorf("got certificate %v, want %v", got, first)
	}
	second := a.Issue(cert, key, time.Hour)
	testwait.Eventually(t, "the renewed certificate", func() bool { return servedSerial().Cmp(second) == 0 })
	if err := os.WriteFile(cert, []byte("garbage"), 0o600); err != nil {
		t.Fatal(err)
	}
	// Keep checking for longer than the reload interval.
	for end := time.Now().Add(3 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if got := servedSerial(); got.Cmp(second) != 0 {
			t.Fatalf("after an invalid renewal: got certificate %v, want %v", got, second)
		}
	}
}
