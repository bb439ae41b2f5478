package storetest

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
)

// KeyFileText returns a key file with one key for each letter. The keys are numbered from first.
func KeyFileText(first int, letters string) (text string) {
	for i, letter := range []byte(letters) {
		text += fmt.Sprintln(first+i, base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{letter}, 32)))
	}
	return text
}

// ParseMasters returns the keys of KeyFileText.
func ParseMasters(t *testing.T, first int, letters string) *seal.MasterKeys {
	t.Helper()
	keys, err := seal.ParseKeys(KeyFileText(first, letters))
	Must(t, err)
	return keys
}

// OpenWithMasters is like Open, for a node with a key file. It encrypts a store that has never been used.
func OpenWithMasters(t *testing.T, url, node string, masters *seal.MasterKeys) *store.Store {
	t.Helper()
	s, err := store.Open(Context(t), store.Config{URL: url, Process: Process(url, node), Log: DiscardLogger, MasterKeys: masters})
	Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// MarkUsed gives a store an identity, so that a key file no longer encrypts it.
func MarkUsed(t *testing.T, url string) {
	t.Helper()
	s, err := store.Open(Context(t), store.Config{URL: url, Process: seal.CommandProcess, Log: DiscardLogger})
	Must(t, err)
	Must(t, errors.Join(s.Identity.PutIdentity(Context(t), ownership.Identity{UUID: "u", Generation: 1}), s.Close()))
}

// OpenEncrypted opens a store that has never been used as node n1, and encrypts it.
func OpenEncrypted(t *testing.T, url string) *store.Store {
	t.Helper()
	return OpenWithMasters(t, url, "n1", ParseMasters(t, 1, "a"))
}

// OpenEncryptable opens a plain store with a key file.
func OpenEncryptable(t *testing.T, url string) *store.Store {
	t.Helper()
	MarkUsed(t, url)
	return OpenEncrypted(t, url)
}
