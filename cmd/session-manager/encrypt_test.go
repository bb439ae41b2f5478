package main

import (
	"errors"
	"path/filepath"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func TestEncryptAndDecryptCommands(t *testing.T) {
	data, dir := t.TempDir(), t.TempDir()
	file, other := filepath.Join(dir, "keys"), filepath.Join(dir, "other")
	for _, name := range []string{file, other} {
		wantStoreKeyOutput(t, 0, "Created", "store-key", "new", "--file", name)
	}
	expect := func(code int, text, command string, args ...string) {
		t.Helper()
		wantStoreKeyOutput(t, code, text, append([]string{command, "--data", data}, args...)...)
	}
	for _, command := range []string{"encrypt", "decrypt"} {
		expect(2, "pass --yes", command, "--store-key-file", file)
		expect(2, "--store-key-file: required", command)
		expect(2, "database not found", command, "--store-key-file", file, "--yes")
		expect(2, "--etcd: required with", command, "--store-key-file", file, "--yes", "--etcd-ca-file", file)
	}

	expect(2, "the file that the database was encrypted with", "decrypt")

	t.Run("while a node without the key file runs", func(t *testing.T) {
		node := openStore(t, data)
		err := errors.Join(node.Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}),
			node.Webhooks.PutWebhook(t.Context(), account.Webhook{ID: "wh", URL: "https://example.com"}, account.StartPoint{}))
		if err != nil {
			t.Fatal(err)
		}
		expect(1, "Nothing was changed", "encrypt", "--store-key-file", file, "--yes")
	})

	expect(0, "webhooks: 1 read, 1 converted", "encrypt", "--store-key-file", file, "--yes")
	expect(0, "is encrypted with master key 1:", "encrypt", "--store-key-file", file, "--yes")
	expect(0, "from "+file+". Rows converted: 0.", "encrypt", "--store-key-file", file, "--yes")
	expect(2, "wrong key file", "decrypt", "--store-key-file", other, "--yes")
	expect(0, "is not encrypted. Rows converted: 1.", "decrypt", "--store-key-file", file, "--yes")
	expect(0, "is not encrypted. Rows converted: 0.", "decrypt", "--store-key-file", file, "--yes")
}
