package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"session-manager/bench/testkit/ca"
)

// Keys, certificates and secrets are accepted in the encodings that editors commonly save.
func TestSecretFilesAcceptEditorEncodings(t *testing.T) {
	for encoding, encode := range map[string]func(text string) (string, error){
		"with a byte-order mark": func(text string) (string, error) { return "\uFEFF" + text, nil },
		"as UTF-16":              unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String,
		"with Windows line ends": func(text string) (string, error) { return strings.ReplaceAll(text, "\n", "\r\n"), nil },
	} {
		t.Run(encoding, func(t *testing.T) {
			a, dir := ca.New(t), t.TempDir()
			path := func(name string) string { return filepath.Join(dir, name) }
			a.Issue(path("cert"), path("key"), time.Hour)
			command := func(args ...string) string {
				t.Helper()
				var out, errOut bytes.Buffer
				if code := run(args, &out, &errOut); code != 0 {
					t.Fatalf("%v: exit %d, %s", args, code, errOut.String())
				}
				return out.String()
			}
			apiKey := command("keys", "make", "--file", path("keys"), "--name", "admin", "--clientes", "*,operator")
			for name, text := range map[string]string{"api-key": apiKey, "secret": strings.Repeat("s", 32) + "\n"} {
				if err := os.WriteFile(path(name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			for _, file := range []string{path("cert"), path("key"), path("keys"), path("api-key"), path("secret"), a.File} {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				changed, err := encode(string(text))
				if err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(file, []byte(changed), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			addrs := startNode(t, "--tls-cert-file", path("cert"), "--tls-key-file", path("key"), "--api-keys-file", path("keys"),
				"--cluster-secret-file", path("secret"),
				"--peer-tls-cert-file", path("cert"), "--peer-tls-key-file", path("key"), "--peer-tls-ca-file", a.File)
			command("status", "--url", "https://"+addrs.Public, "--ca-file", a.File, "--key-file", path("api-key"))
			command("keys", "make", "--file", path("keys"), "--name", "hub", "--clientes", "51")
		})
	}
}
