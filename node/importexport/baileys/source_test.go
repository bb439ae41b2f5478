package baileys

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// A gateway with several sessions has a directory for each, some of which were never paired.
func TestParentOfSeveralAccounts(t *testing.T) {
	dir := t.TempDir()
	const other = "5491100000009:1@s.whatsapp.net"
	write(t, filepath.Join(dir, "b"), credsFile, paired(other))
	write(t, filepath.Join(dir, "a"), credsFile, paired(ana))
	write(t, filepath.Join(dir, "new"), credsFile, map[string]any{"noiseKey": map[string]any{}, "registered": false})
	write(t, filepath.Join(dir, "torn"), credsFile, `{"noiseKey":{"priv`)
	write(t, filepath.Join(dir, "media"), "picture.json", "{}")
	write(t, dir, "package.json", "{}")
	accounts, err := open(t, dir).Accounts(t.Context())
	if err != nil || len(accounts) != 4 {
		t.Fatalf("%d accounts: %+v, %v", len(accounts), accounts, err)
	}
	for i, want := range []string{"new/creds.json: the account was never linked", "torn/creds.json: damaged"} {
		if a := accounts[i]; !a.JID.IsEmpty() || len(a.Notes) != 1 || !strings.Contains(a.Notes[0], want) {
			t.Errorf("account %d: %+v, want %s", i, a, want)
		}
	}
	if accounts[2].JID.String() != ana || accounts[3].JID.String() != other || accounts[2].Name != "Ana" {
		t.Errorf("accounts: %+v", accounts[2:])
	}
}

func TestOpenFailsWithoutUsableAccount(t *testing.T) {
	empty, torn := t.TempDir(), t.TempDir()
	write(t, torn, credsFile, "")
	incomplete := t.TempDir()
	creds := paired(ana)
	delete(creds, "noiseKey")
	write(t, incomplete, credsFile, creds)
	for dir, want := range map[string]string{
		empty: "is no creds.json", torn: "damaged", incomplete: "noiseKey has 0 bytes, not 32", filepath.Join(empty, "gone"): "no such file",
	} {
		if _, err := Open(t.Context(), dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// An import retires an account before it reads it, and may have to be repeated.
func TestRetire(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, credsFile, paired(ana))
	jid, _ := types.ParseJID(ana)
	s, another := open(t, dir), open(t, dir) // two concurrent commands
	for _, s := range []importexport.Source{s, s, another} {
		if err := s.Retire(t.Context(), jid); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, credsFile)); !os.IsNotExist(err) {
		t.Fatalf("the gateway still finds the account: %v", err)
	}
	checkListed := func(retired bool) {
		t.Helper()
		accounts, err := open(t, dir).Accounts(t.Context())
		if err != nil || len(accounts) != 1 || accounts[0].JID != jid || accounts[0].Retired != retired {
			t.Fatalf("accounts: %+v, %v", accounts, err)
		}
		if len(rowsOf(t, dir)["device"]) != 1 {
			t.Fatal("the account is not readable")
		}
	}
	checkListed(true)
	write(t, dir, credsFile, map[string]any{"registered": false}) // the gateway was started, and shows a QR code
	checkListed(true)
	if err := os.Rename(filepath.Join(dir, retiredFile), filepath.Join(dir, credsFile)); err != nil {
		t.Fatal(err)
	}
	checkListed(false)
}

// Retiring a second account in the same directory must not overwrite the first one's credentials.
func TestRetireKeepsEarlierRetiredAccount(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, retiredFile, paired("5491100000009:1@s.whatsapp.net"))
	write(t, dir, credsFile, paired(ana))
	jid, _ := types.ParseJID(ana)
	if err := open(t, dir).Retire(t.Context(), jid); err == nil || !strings.Contains(err.Error(), "belongs to another account") {
		t.Fatalf("got %v", err)
	}
}

// With a backup next to the original, there is no way to tell which ratchets are the latest.
func TestTwoCopiesOfAnAccount(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "one"), credsFile, paired(ana))
	write(t, filepath.Join(dir, "one.bak"), credsFile, paired(ana))
	jid, _ := types.ParseJID(ana)
	s := open(t, dir)
	err := s.Read(t.Context(), jid, func(importexport.Rows) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "both contain") {
		t.Errorf("Read: %v", err)
	}
	accounts, _ := s.Accounts(t.Context())
	if len(accounts) != 1 || !strings.Contains(strings.Join(accounts[0].Notes, " "), "both contain") {
		t.Errorf("accounts: %+v", accounts)
	}
}

// whatsmeow's own tables accept the rows, and whatsmeow can load the device.
func TestRowsFitWhatsmeow(t *testing.T) {
	dir := t.TempDir()
	writeAll(t, dir)
	device := importDevice(t, dir)
	if device.LID.String() != anasLID || device.PushName != "Ana" || device.RegistrationID != 77 ||
		[32]byte(key(1)) != *device.NoiseKey.Priv || string(device.Account.Details) != "details" {
		t.Fatalf("device: %+v", device)
	}
}
