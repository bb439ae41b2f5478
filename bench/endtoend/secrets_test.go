package endtoend_test

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/node/lib/testwait"
)

// credentialColumns are the columns with private keys and sessions that every account fills when it is linked and chats. The list
// deliberately doesn't come from node/store/schema, so that the test notices a column that is missing there.
var credentialColumns = []string{
	"whatsmeow_device.noise_key", "whatsmeow_device.identity_key", "whatsmeow_device.signed_pre_key", "whatsmeow_device.adv_key",
	"whatsmeow_pre_keys.key", "whatsmeow_sessions.session", "whatsmeow_sender_keys.sender_key", "whatsmeow_app_state_sync_keys.key_data",
	"whatsmeow_message_secrets.key", "whatsmeow_privacy_tokens.token",
}

// secrets maps secret values of at least 8 bytes to where they come from.
type secrets map[string]string

// addCredentials adds the credentials that an unencrypted store holds.
func (f *fixture) addCredentials(into secrets) {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	for _, name := range credentialColumns {
		table, col, _ := strings.Cut(name, ".")
		for _, value := range column(waitCtx(f.t), f.t, db, fmt.Sprintf("SELECT %[2]s FROM %[1]s WHERE length(%[2]s) > 0", table, col)) {
			if strings.Trim(value, "\x00") == "" {
				f.t.Fatalf("%s holds zeros in an unencrypted store", name)
			}
			into[value] = name
		}
	}
}

// waitForCredentials waits until every one of credentialColumns has a value.
func (f *fixture) waitForCredentials() {
	f.t.Helper()
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	for _, name := range credentialColumns {
		table, col, _ := strings.Cut(name, ".")
		testwait.Eventually(f.t, "a value in "+name, func() bool {
			return len(column(waitCtx(f.t), f.t, db, fmt.Sprintf("SELECT 1 FROM %s WHERE length(%s) > 0 LIMIT 1", table, col))) > 0
		})
	}
}

// storeContent returns what a thief would get: every value in Postgres, or all bytes of SQLite's files, including free pages and the WAL.
func (f *fixture) storeContent() (content []byte) {
	f.t.Helper()
	if file, ok := strings.CutPrefix(f.Store.URL(), "sqlite:"); ok {
		names, err := filepath.Glob(file + "*")
		f.must(err)
		for _, name := range names {
			data, err := os.ReadFile(name)
			f.must(err)
			content = append(content, data...)
		}
		return content
	}
	db := openDatabase(f.t, f.Store.URL())
	defer db.Close()
	ctx := waitCtx(f.t)
	for _, query := range column(ctx, f.t, db, `SELECT format('SELECT %1$I FROM %2$I WHERE %1$I IS NOT NULL', column_name, table_name)
		FROM information_schema.columns WHERE table_schema = current_schema()`) {
		content = append(content, strings.Join(column(ctx, f.t, db, query), "\n")...)
	}
	return content
}

// foundIn returns the origins of the secrets that content has as raw bytes, in hex or in base64.
func (s secrets) foundIn(content []byte) []string {
	const prefixSize = 8 // there are thousands of secrets, so content is read only once
	type needle struct{ form, origin string }
	byPrefix := make(map[[prefixSize]byte][]needle)
	for secret, origin := range s {
		for _, form := range encodings(secret) {
			prefix := [prefixSize]byte([]byte(form))
			byPrefix[prefix] = append(byPrefix[prefix], needle{form, origin})
		}
	}
	found := make(map[string]bool)
	for rest := content; len(rest) >= prefixSize; rest = rest[1:] {
		for _, n := range byPrefix[[prefixSize]byte(rest)] {
			if len(rest) >= len(n.form) && string(rest[:len(n.form)]) == n.form {
				found[n.origin] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// origins returns where the secrets come from.
func (s secrets) origins() []string { return slices.Compact(slices.Sorted(maps.Values(s))) }

// encodings returns the forms in which a secret could be stored. Inside a longer value, its base64 depends on its offset modulo 3.
func encodings(secret string) []string {
	inHex := hex.EncodeToString([]byte(secret))
	forms := []string{secret, inHex, strings.ToUpper(inHex)}
	for skip := range 3 {
		part := []byte(secret[skip:])
		part = part[:len(part)/3*3]
		forms = append(forms, base64.StdEncoding.EncodeToString(part), base64.URLEncoding.EncodeToString(part))
	}
	return slices.Compact(forms)
}
