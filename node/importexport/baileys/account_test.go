package baileys

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	_ "modernc.org/sqlite"

	"session-manager/node/importexport"
)

const (
	ana     = "5491100000001:3@s.whatsapp.net"
	anasLID = "1001:3@lid"
	beto    = "5491100000002"
	betoLID = "1002"
)

// key returns a distinct 32-byte key for each n.
func key(n byte) []byte { return bytes.Repeat([]byte{n}, 32) }

// public returns key(n) prefixed with its type byte.
func public(n byte) []byte { return append([]byte{5}, key(n)...) }

// buffer returns bytes in the form that Baileys uses in most places.
func buffer(b []byte) any { return map[string]any{"type": "Buffer", "data": b} }

func write(t *testing.T, dir, name string, value any) {
	t.Helper()
	raw, isText := value.(string)
	if !isText {
		encoded, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		raw = string(encoded)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name), []byte(raw), 0o600); err != nil {
		t.Fatal(err)
	}
}

// paired returns the content of creds.json for a paired account.
func paired(jid string) map[string]any {
	keyPair := func(n byte) any { return map[string]any{"private": buffer(key(n)), "public": buffer(key(n + 100))} }
	return map[string]any{
		"noiseKey": keyPair(1), "signedIdentityKey": keyPair(2), "registrationId": 77, "advSecretKey": key(4),
		"signedPreKey":            map[string]any{"keyPair": keyPair(3), "keyId": 1, "signature": buffer(bytes.Repeat([]byte{5}, 64))},
		"firstUnuploadedPreKeyId": 4, "nextPreKeyId": 4, "platform": "android",
		"me": map[string]any{"id": jid, "lid": anasLID, "name": "Ana"},
		"account": map[string]any{
			"details": []byte("details"), "accountSignatureKey": key(6),
			"accountSignature": bytes.Repeat([]byte{7}, 64), "deviceSignature": bytes.Repeat([]byte{8}, 64),
		},
	}
}

// open opens a directory as a source.
func open(t *testing.T, dir string) importexport.Source {
	t.Helper()
	s, err := Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// rowsOf returns the rows of Ana's account by table. Each row maps columns to values.
func rowsOf(t *testing.T, dir string) map[string][]map[string]any {
	t.Helper()
	jid, err := types.ParseJID(ana)
	if err != nil {
		t.Fatal(err)
	}
	out := make(map[string][]map[string]any)
	err = open(t, dir).Read(t.Context(), jid, func(rows importexport.Rows) error {
		for _, values := range rows.Values {
			row := make(map[string]any)
			for i, column := range rows.Columns {
				row[column] = values[i]
			}
			out[rows.Table] = append(out[rows.Table], row)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// notesOf returns the notes of the only account in a directory.
func notesOf(t *testing.T, dir string) []string {
	t.Helper()
	accounts, err := open(t, dir).Accounts(t.Context())
	if err != nil || len(accounts) != 1 {
		t.Fatalf("accounts: %+v, %v", accounts, err)
	}
	return accounts[0].Notes
}

// importDevice copies Ana's account to a new whatsmeow database and returns its device.
func importDevice(t *testing.T, dir string) *store.Device {
	t.Helper()
	jid, err := types.ParseJID(ana)
	if err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", "file:"+filepath.Join(t.TempDir(), "whatsmeow.db")+"?_pragma=foreign_keys(1)")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	c := sqlstore.NewWithDB(db, "sqlite", nil)
	if err := c.Upgrade(t.Context()); err != nil {
		t.Fatal(err)
	}
	err = open(t, dir).Read(t.Context(), jid, func(rows importexport.Rows) error {
		marks := strings.TrimSuffix(strings.Repeat("?,", len(rows.Columns)), ",")
		insert := "INSERT INTO whatsmeow_" + rows.Table + " (" + strings.Join(rows.Columns, ",") + ") VALUES (" + marks + ")"
		for _, row := range rows.Values {
			if _, err := db.ExecContext(t.Context(), insert, row...); err != nil {
				return fmt.Errorf("%s: %w", rows.Table, err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	device, err := c.GetDevice(t.Context(), jid)
	if err != nil || device == nil {
		t.Fatalf("device %v, %v", device, err)
	}
	return device
}
