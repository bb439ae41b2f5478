package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	whatsapp "session-manager/bench/emulator"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

// startCheckedNode starts a node with its own emulator, so that it has no trouble with WhatsApp, and returns its URL.
func startCheckedNode(t *testing.T, data string, args ...string) string {
	t.Helper()
	emu, err := whatsapp.New(whatsapp.Options{})
	storetest.Must(t, err)
	storetest.Must(t, emu.Start("127.0.0.1:0"))
	t.Cleanup(func() { _ = emu.Close() })

	args = append(args, "--data", data, "--whatsapp-endpoint", emu.About().Endpoint, "--whatsapp-root-key", fmt.Sprintf("%x", emu.RootKey()))
	return "http://" + startNode(t, args...).Public
}

func wantCheck(t *testing.T, url string, code int, text string) {
	t.Helper()
	if got, output := runCombined("status", "--check", "--url", url); got != code || !strings.Contains(output, text) {
		t.Errorf("exit code %d, want %d and %q:\n%s", got, code, text, output)
	}
	if got, _ := runCombined("status", "--check", "--json", "--url", url); got != code {
		t.Errorf("exit code %d with --json, want %d", got, code)
	}
	if got, _ := runCombined("status", "--url", url); got != 0 {
		t.Errorf("exit code %d without --check", got)
	}
}

func TestCheckReportsTheBackup(t *testing.T) {
	data := t.TempDir()
	url := startCheckedNode(t, data)
	wantCheck(t, url, 0, "1 node")

	now := time.Now().UTC()
	for _, test := range []struct {
		file string
		code int
		want string
	}{
		{`{"checked_at":NOW,"good_at":NOW}`, 0, "Last good backup: " + now.Format(time.RFC3339) + " (last trial restore: never)"},
		{`{"checked_at":NOW,"good_at":NOW,"not_verified":"no room"}`, 0, "not verified: no room"},
		{`{"checked_at":NOW,"good_at":NOW,"problem":"S3 is down"}`, 1, "backup: S3 is down"},
		{`{"checked_at":NOW}`, 1, "backup: the first backup"},
		{`{`, 1, "backup: backup-status.json is unreadable"},
		{`{"checked_at":NOW,"good_at":60}`, 1, "backup: the last good backup is from 1970-01-01T00:01:00Z"},
		{`{"checked_at":60,"good_at":60}`, 1, "backup: the backup container hasn't reported"},
	} {
		text := strings.ReplaceAll(test.file, "NOW", fmt.Sprint(now.Unix()))
		storetest.Must(t, os.WriteFile(filepath.Join(data, "backup-status.json"), []byte(text), 0o600))

		wantCheck(t, url, test.code, test.want)
		if want := fmt.Sprintln("\nsession_manager_backup_failing", test.code); !strings.Contains(getBody(t, url+"/metrics"), want) {
			t.Errorf("%s: the metrics lack %q", text, want)
		}
	}

	if !strings.Contains(getBody(t, url+"/metrics"), "backup_last_good_timestamp_seconds 60\n") {
		t.Error("the metrics lack the last good backup")
	}
}

func TestCheckReportsALostMasterKey(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	storetest.Must(t, storetest.ErrorOf(seal.CreateKeyFile(file)))
	url := startCheckedNode(t, t.TempDir(), "--store-key-file", file)

	storetest.Must(t, os.Rename(file, file+".moved"))
	wantCheck(t, url, 1, "master key: the next start would fail")

	storetest.Must(t, storetest.ErrorOf(seal.CreateKeyFile(file)))
	wantCheck(t, url, 1, "wrong key file")

	storetest.Must(t, os.Rename(file+".moved", file))
	wantCheck(t, url, 0, "1 node")
}

func TestLostAPIKeyIsTheAccountsProblem(t *testing.T) {
	data := t.TempDir()
	st := openStore(t, data)
	for c, key := range map[ownership.Cliente]string{51: "cluster gone 1 0", 52: ""} {
		storetest.Exec(t, st, "INSERT INTO clientes (cliente, created_at, paired) VALUES ($1, 1, true)", int64(c))
		item := storetest.OutboxRequest("reminder", storetest.SendingAt(time.Now().Add(time.Hour)))
		item.APIKey = key
		_, _, err := st.Outbox.Accept(t.Context(), c, item)
		storetest.Must(t, err)

		bridge := account.Webhook{
			ID: fmt.Sprint("bridge", c), Cliente: int64(c), Format: account.FormatChatwoot, Enabled: true, Chatwoot: account.Chatwoot{APIKey: key},
		}
		storetest.Must(t, st.Webhooks.PutWebhook(t.Context(), bridge, account.StartPoint{}))
	}

	url := startCheckedNode(t, data)
	for _, kind := range []string{"outboxes_without_key", "bridges_without_key"} {
		testwait.Eventually(t, kind, func() bool {
			return strings.Contains(getBody(t, url+"/overview"), kind+`":{"total":1,"items":[{"cliente_id":51,`)
		})
	}
	wantCheck(t, url, 0, "1 node")
}
