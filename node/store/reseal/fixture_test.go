package reseal

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"strings"
	"sync"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }

// fixture is an unencrypted store that has been used, opened as the commands open it.
type fixture struct {
	*store.Store
	t       *testing.T
	ctx     context.Context
	url     string
	masters *seal.MasterKeys
	secrets [][]byte // the values that secret has returned
}

// onBoth runs a parallel test on Postgres and on SQLite.
func onBoth(t *testing.T, test func(t *testing.T, f *fixture)) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) { test(t, newFixture(t, url)) })
}

func newFixture(t *testing.T, url string) *fixture {
	storetest.MarkUsed(t, url)

	f := &fixture{t: t, ctx: storetest.Context(t), url: url, masters: storetest.ParseMasters(t, 1, "a")}
	f.Store = f.open(seal.CommandProcess, f.masters)
	return f
}

func (f *fixture) open(process ownership.Process, keys *seal.MasterKeys) *store.Store {
	f.t.Helper()
	s, err := store.Open(f.ctx, store.Config{URL: f.url, Process: process, MasterKeys: keys, MaxConns: 2, Log: storetest.DiscardLogger})
	f.must(err)
	f.t.Cleanup(func() { _ = s.Close() })
	return s
}

// startNode opens the store like a node that has the key file, and waits for its first report.
func (f *fixture) startNode() *store.Store {
	f.t.Helper()
	node := f.open(ownership.Process{Node: "node1", Incarnation: "first"}, f.masters)
	ctx, cancel := context.WithCancel(f.ctx)
	var following sync.WaitGroup
	following.Go(func() { node.Keyring.Follow(ctx) })
	f.t.Cleanup(func() {
		cancel()
		following.Wait()
	})
	testwait.Eventually(f.t, "the node's report", func() bool { return f.count("key_holders") == 1 })
	return node
}

func (f *fixture) converter() *Converter { return &Converter{DB: f.DB, Keyring: f.Keyring} }

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) encrypt() int64 {
	f.t.Helper()
	n, err := f.converter().Encrypt(f.ctx)
	f.must(err)
	f.wantMode(seal.Encrypted)
	return n
}

func (f *fixture) decrypt() int64 {
	f.t.Helper()
	n, err := f.converter().Decrypt(f.ctx)
	f.must(err)
	f.wantMode(seal.Plain)
	return n
}

func (f *fixture) wantMode(want seal.Mode) {
	f.t.Helper()
	if state, err := f.Keyring.Refresh(f.ctx); err != nil || state.Mode != want {
		f.t.Fatalf("got mode %s, %v; want %s", state.Mode, err, want)
	}
}

func (f *fixture) exec(statement string, args ...any) {
	f.t.Helper()
	if _, err := f.DB.Exec(f.ctx, statement, args...); err != nil {
		f.t.Fatalf("%s: %v", statement, err)
	}
}

func (f *fixture) count(from string) (n int) {
	f.t.Helper()
	f.must(f.DB.QueryRow(f.ctx, "SELECT count(*) FROM "+from).Scan(&n))
	return n
}

// secret returns 32 bytes that must not occur in an encrypted store.
func (f *fixture) secret() []byte {
	value := []byte(rand.Text() + "secret")
	f.secrets = append(f.secrets, value)
	return value
}

func jidOf(c ownership.Cliente) string {
	return fmt.Sprintf("549110000%04d:1@s.whatsapp.net", int64(c))
}

// addAccount stores a linked account that has a value in every secret column.
func (f *fixture) addAccount(c ownership.Cliente) {
	f.t.Helper()
	f.exec("INSERT INTO clientes (cliente, jid, created_at) VALUES ($1, $2, 1)", int64(c), jidOf(c))
	f.addDevice(jidOf(c))
	proxy := fmt.Sprintf("socks5://ali:%s@proxy.example:1080", f.secret())
	_, err := f.Settings.ChangeSettings(f.ctx, c, func(s *account.Settings) error {
		s.Proxy = proxy
		return nil
	})
	f.must(err)
	f.addWebhook(c)
}

func webhookOf(c ownership.Cliente) string { return fmt.Sprint("wh_", int64(c)) }

func (f *fixture) addWebhook(c ownership.Cliente) {
	f.t.Helper()
	w := account.Webhook{ID: webhookOf(c), Cliente: int64(c), URL: "https://example.com/" + string(f.secret()), Enabled: true}
	f.must(f.Webhooks.PutWebhook(f.ctx, w, account.StartPoint{}))
}

func (f *fixture) addDevice(jid string) {
	f.t.Helper()
	public, signature := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 64)
	f.exec(`INSERT INTO whatsmeow_device (jid, registration_id, noise_key, identity_key, signed_pre_key, adv_key, signed_pre_key_id,
		signed_pre_key_sig, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig)
		VALUES ($1, 1, $2, $3, $4, $5, 1, $6, $7, $6, $7, $6)`, jid, f.secret(), f.secret(), f.secret(), f.secret(), signature, public)
	for _, statement := range []string{
		"INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded) VALUES ($1, 1, $2, true)",
		"INSERT INTO whatsmeow_sessions (our_jid, their_id, session) VALUES ($1, 'ana:0', $2)",
		"INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key) VALUES ($1, 'club', 'ana:0', $2)",
		"INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key) VALUES ($1, 'ana', 'ana', 'm', $2)",
		"INSERT INTO whatsmeow_privacy_tokens (our_jid, their_jid, token, timestamp) VALUES ($1, 'ana', $2, 1)",
		"INSERT INTO whatsmeow_nct_salt (our_jid, salt) VALUES ($1, $2)",
		`INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
			VALUES ($1, 'ana', 'm', 'wa', $2, 1)`,
	} {
		f.exec(statement, jid, f.secret())
	}
	for _, statement := range []string{
		"INSERT INTO whatsmeow_app_state_sync_keys (jid, key_id, key_data, timestamp, fingerprint) VALUES ($1, $3, $2, 1, $3)",
		`INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, plaintext, server_timestamp, insert_timestamp)
			VALUES ($1, $3, $2, 1, 1)`,
	} {
		f.exec(statement, jid, f.secret(), public)
	}
}

// addSessions gives an account n more sessions.
func (f *fixture) addSessions(c ownership.Cliente, n int) {
	f.t.Helper()
	rows, args := make([]string, n), []any{jidOf(c)}
	for i := range rows {
		rows[i], args = fmt.Sprintf("($1, 'contact%d', $%d)", i, i+2), append(args, f.secret())
	}
	f.exec("INSERT INTO whatsmeow_sessions (our_jid, their_id, session) VALUES "+strings.Join(rows, ", "), args...)
}

const sessionColumn = "whatsmeow_sessions.session"

// putSession replaces an account's session with Ana as its owner would, in the form that the store's mode calls for.
func putSession(ctx context.Context, s *store.Store, c ownership.Cliente, session string) error {
	w, err := s.Keyring.Sealer(c).Begin(ctx)
	if err != nil {
		return err
	}
	defer w.End()
	_, err = s.DB.Exec(ctx, "UPDATE whatsmeow_sessions SET session = $2 WHERE our_jid = $1 AND their_id = 'ana:0'",
		jidOf(c), w.Seal(sessionColumn, []byte(session)))
	return err
}

// session returns an account's session with Ana, opened with the account's key, and reports whether it was sealed.
func (f *fixture) session(c ownership.Cliente) (session string, isSealed bool) {
	f.t.Helper()
	var stored []byte
	f.must(f.DB.QueryRow(f.ctx, "SELECT session FROM whatsmeow_sessions WHERE our_jid = $1 AND their_id = 'ana:0'", jidOf(c)).Scan(&stored))
	plaintext, err := f.Keyring.Sealer(c).Open(f.ctx, sessionColumn, stored)
	f.must(err)
	return string(plaintext), f.Keyring.IsSealed(stored)
}

// snapshot has the values of each secret column, by "table.column".
type snapshot map[string]string

func (f *fixture) snapshot() snapshot {
	f.t.Helper()
	all := make(snapshot)
	for _, table := range schema.Tables {
		for _, column := range table.Secret {
			rows, err := f.DB.Query(f.ctx, fmt.Sprintf("SELECT %[2]s, %[2]s IS NULL FROM %[1]s ORDER BY %[2]s", table.Name, column))
			f.must(err)
			var text strings.Builder
			for rows.Next() {
				var value []byte
				var isNull bool
				f.must(rows.Scan(&value, &isNull))
				fmt.Fprintf(&text, "%s %t\n", value, isNull)
			}
			f.must(rows.Err())
			all[table.Name+"."+column] = text.String()
		}
	}
	return all
}

func (f *fixture) wantSnapshot(want snapshot) {
	f.t.Helper()
	if got := f.snapshot(); !maps.Equal(got, want) {
		for column := range want {
			if got[column] != want[column] {
				f.t.Errorf("%s: got %.200q, want %.200q", column, got[column], want[column])
			}
		}
	}
}

// wantNoSecrets checks that no secret column has a value of secret, and on SQLite that no file has one.
func (f *fixture) wantNoSecrets() {
	f.t.Helper()
	places := f.snapshot()
	if file, ok := strings.CutPrefix(f.url, "sqlite:"); ok {
		for _, name := range []string{file, file + "-wal"} {
			content, err := os.ReadFile(name)
			f.must(err)
			places[name] = string(content)
		}
	}
	for place, content := range places {
		for _, secret := range f.secrets {
			if strings.Contains(content, string(secret)) {
				f.t.Errorf("%s contains a secret", place)
				break
			}
		}
	}
}
