package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/seal"
	"session-manager/node/store/settings"
	"session-manager/node/store/storetest"
	"session-manager/node/store/webhooks"
)

const anyColumn seal.Column = "table.column"

func sealWith(t *testing.T, ctx context.Context, sealer *seal.Sealer, plaintext string) []byte {
	t.Helper()
	w, err := sealer.Begin(ctx)
	storetest.Must(t, err)
	defer w.End()
	return w.Seal(anyColumn, []byte(plaintext))
}

func wantOpens(t *testing.T, sealer *seal.Sealer, stored []byte, want string) {
	t.Helper()
	if got, err := sealer.Open(storetest.Context(t), anyColumn, stored); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// putProxyAndWebhook stores secrets that contain text. For account 0 it stores only a webhook.
func putProxyAndWebhook(t *testing.T, s *store.Store, c ownership.Cliente, text string) {
	t.Helper()
	ctx := storetest.Context(t)
	webhook := account.Webhook{ID: fmt.Sprint("wh_", int64(c)), Cliente: int64(c), URL: "https://" + text, Secret: text, Enabled: true}
	storetest.Must(t, s.Webhooks.PutWebhook(ctx, webhook, account.StartPoint{}))
	if c != 0 {
		_, err := s.Settings.ChangeSettings(ctx, c, func(set *account.Settings) error { set.Proxy = text; return nil })
		storetest.Must(t, err)
	}
}

func wantProxyAndWebhook(t *testing.T, s *store.Store, c ownership.Cliente, text string) {
	t.Helper()
	if w, err := s.Webhooks.Webhook(storetest.Context(t), fmt.Sprint("wh_", int64(c))); err != nil || w.Secret != text || !w.Enabled {
		t.Errorf("account %d: got webhook %+v, %v; want the secret %q", c, w, err, text)
	}
	if set, err := s.Settings.Settings(storetest.Context(t), c); c != 0 && (err != nil || set.Proxy != text) {
		t.Errorf("account %d: got proxy %q, %v; want %q", c, set.Proxy, err, text)
	}
}

func storedJSON(t *testing.T, s *store.Store) string {
	t.Helper()
	return strings.Join(storetest.Column(t, s, "SELECT config FROM webhooks UNION ALL SELECT settings FROM settings"), "\n")
}

func TestSealedValueOpensOnlyInItsPlace(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		writer, reader := storetest.OpenWithMasters(t, url, "n1", masters).Keyring, storetest.OpenWithMasters(t, url, "n2", masters).Keyring
		sealed := sealWith(t, ctx, writer.Sealer(5), "secret")
		sealWith(t, ctx, writer.Sealer(6), "gives account 6 a key")
		if !reader.IsSealed(sealed) || bytes.Contains(sealed, []byte("secret")) || len(sealed) != len("secret")+seal.Overhead {
			t.Fatalf("got %q, want a sealed value", sealed)
		}
		wantOpens(t, reader.Sealer(5), sealed, "secret")
		wantOpens(t, reader.Sealer(5), []byte("never sealed"), "never sealed")
		wantOpens(t, reader.Sealer(5), sealWith(t, ctx, writer.Sealer(5), string(sealed)), string(sealed))

		wantCorrupt := func(what string, c ownership.Cliente, column seal.Column, value []byte) {
			if _, err := reader.Sealer(c).Open(ctx, column, value); !errors.Is(err, account.ErrCorrupt) {
				t.Errorf("%s: got %v, want ErrCorrupt", what, err)
			}
		}
		wantCorrupt("another column", 5, "table.other", sealed)
		wantCorrupt("another account", 6, anyColumn, sealed)
		wantCorrupt("an account without a key", 7, anyColumn, sealed)
		for i := len(reader.Marker()); i < len(sealed); i++ {
			altered := bytes.Clone(sealed)
			altered[i] ^= 1
			wantCorrupt(fmt.Sprint("altered at ", i), 5, anyColumn, altered)
			wantCorrupt(fmt.Sprint("cut at ", i), 5, anyColumn, sealed[:i])
		}
	})
}

func TestOnlyAnUnusedStoreIsEncryptedByAKeyFile(t *testing.T) {
	t.Parallel()
	for _, isUsed := range []bool{false, true} {
		t.Run(fmt.Sprint("used=", isUsed), func(t *testing.T) {
			t.Parallel()
			storetest.OnBoth(t, func(t *testing.T, url string) {
				if isUsed {
					storetest.MarkUsed(t, url)
				}
				s := storetest.OpenWithMasters(t, url, "n1", storetest.ParseMasters(t, 1, "a"))
				for _, c := range []ownership.Cliente{0, 5} {
					putProxyAndWebhook(t, s, c, "hunter2")
					wantProxyAndWebhook(t, s, c, "hunter2")
				}
				if stored := storedJSON(t, s); strings.Contains(stored, "hunter2") != isUsed {
					t.Errorf("in mode %s, the store has:\n%s", s.Keyring.State().Mode, stored)
				}
				owned, _ := storetest.Acquire(t, s, 5, 1)
				if set, err := owned.Settings.ReadSettings(storetest.Context(t)); err != nil || set.Proxy != "hunter2" {
					t.Errorf("the owner got proxy %q, %v", set.Proxy, err)
				}
			})
		})
	}
}

func TestWrongOrMissingMasterKeysChangeNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		s := storetest.OpenWithMasters(t, url, "n1", storetest.ParseMasters(t, 1, "a"))
		putProxyAndWebhook(t, s, 5, "hunter2")
		before := storetest.DumpTables(t, s)
		for masters, want := range map[*seal.MasterKeys]error{
			nil:                               seal.ErrNoKeyFile,
			storetest.ParseMasters(t, 1, "b"): seal.ErrWrongKeyFile,
			storetest.ParseMasters(t, 2, "a"): seal.ErrWrongKeyFile,
		} {
			cfg := store.Config{URL: url, Log: storetest.DiscardLogger, MasterKeys: masters, NeedsSecrets: true}
			_, openErr := store.Open(ctx, cfg)
			for _, err := range []error{openErr, storetest.ErrorOf(store.Inspect(ctx, cfg))} {
				if !errors.Is(err, want) || !strings.Contains(err.Error(), string(s.Keyring.State().Master)) {
					t.Errorf("with %v: got %v, want %v and the needed key", masters.IDs(), err, want)
				}
			}
		}

		// Commands such as backup open the store without a key file, but can neither read nor write its secrets.
		keyless := storetest.Open(t, url, "backup")
		_, readErr := keyless.Settings.Settings(ctx, 5)
		writeErr := keyless.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_x", Cliente: 5}, account.StartPoint{})
		if !errors.Is(readErr, seal.ErrNoKeyFile) || !errors.Is(writeErr, seal.ErrNoKeyFile) {
			t.Errorf("got %v and %v, want ErrNoKeyFile", readErr, writeErr)
		}
		if after := storetest.DumpTables(t, s); after != before {
			t.Errorf("the store changed from\n%s\nto\n%s", before, after)
		}
	})
}

func TestErasureDestroysTheKeyAndAReusedIDGetsANewOne(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		owner, writer, reader := storetest.OpenWithMasters(t, url, "n1", masters), storetest.OpenWithMasters(t, url, "n2", masters),
			storetest.OpenWithMasters(t, url, "n3", masters)
		a, hold := storetest.Acquire(t, owner, 5, 1)
		putProxyAndWebhook(t, writer, 5, "first tenant")
		wantProxyAndWebhook(t, reader, 5, "first tenant") // now all three have cached the key
		old := sealWith(t, ctx, a.Guard.Sealer, "first tenant")

		storetest.Must(t, owner.Eraser.Erase(ctx, 5, hold.Token()))
		if keys := storetest.Column(t, owner, "SELECT master FROM account_keys"); len(keys) != 0 {
			t.Errorf("the erasure left %d keys", len(keys))
		}
		putProxyAndWebhook(t, writer, 5, "second tenant")
		restarted := storetest.OpenWithMasters(t, url, "n4", masters)
		for _, s := range []*store.Store{owner, writer, reader, restarted} {
			wantProxyAndWebhook(t, s, 5, "second tenant")
		}
		if _, err := restarted.Keyring.Sealer(5).Open(ctx, anyColumn, old); !errors.Is(err, seal.ErrCorrupt) {
			t.Errorf("a value of the first tenant: got %v, want ErrCorrupt", err)
		}
	})
}

func TestKeyFromARolledBackTransactionIsNotUsedAgain(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		s := storetest.OpenWithMasters(t, url, "n1", masters)
		sealer := s.Keyring.Sealer(5)
		_ = s.DB.DoTxn(ctx, nil, func(ctx context.Context) error {
			sealWith(t, ctx, sealer, "lost")
			return errors.New("roll back")
		})
		wantOpens(t, storetest.OpenWithMasters(t, url, "n2", masters).Keyring.Sealer(5), sealWith(t, ctx, sealer, "kept"), "kept")
	})
}

func TestConcurrentFirstWritesAgreeOnOneKey(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		keyring := storetest.OpenWithMasters(t, url, "n1", masters).Keyring
		values := make(chan []byte, 8)
		for range cap(values) {
			go func() {
				w, err := keyring.Sealer(5).Begin(ctx)
				if err != nil {
					t.Error(err)
				}
				defer w.End()
				values <- w.Seal(anyColumn, []byte("secret"))
			}()
		}
		reader := storetest.OpenWithMasters(t, url, "n2", masters).Keyring
		for range cap(values) {
			wantOpens(t, reader.Sealer(5), <-values, "secret")
		}
	})
}

func TestModesConvertBothWaysAndStartOverWithNewKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		storetest.MarkUsed(t, url)
		ctx, masters := storetest.Context(t), storetest.ParseMasters(t, 1, "a")
		s := storetest.OpenWithMasters(t, url, "n1", masters)
		putProxyAndWebhook(t, s, 5, "hunter2")
		original, sealer := storedJSON(t, s), s.Keyring.Sealer(5)
		convert := func(via, to seal.Mode) {
			storetest.Must(t, s.Keyring.SetMode(ctx, via))
			w, err := sealer.Begin(ctx)
			storetest.Must(t, err)
			defer w.End()
			for column, reseal := range map[seal.Column]func(context.Context, seal.Write, string) (string, bool, error){
				"webhooks.config": webhooks.Reseal, "settings.settings": settings.Reseal,
			} {
				table, name, _ := strings.Cut(string(column), ".")
				for _, want := range []bool{true, false} {
					text, changed, err := reseal(ctx, w, storetest.Column(t, s, "SELECT "+name+" FROM "+table)[0])
					if err != nil || changed != want {
						t.Fatalf("%s while %s: got changed=%v, %v; want %v", column, via, changed, err, want)
					}
					_, err = s.DB.Exec(ctx, "UPDATE "+table+" SET "+name+" = $1", text)
					storetest.Must(t, err)
				}
			}
			storetest.Must(t, s.Keyring.SetMode(ctx, to))
		}

		convert(seal.Encrypting, seal.Encrypted)
		if err := s.Keyring.SetMode(ctx, seal.Plain); !errors.Is(err, seal.ErrModeConflict) {
			t.Errorf("skipping the decryption: got %v, want ErrModeConflict", err)
		}
		convert(seal.Decrypting, seal.Plain)
		_, needed, err := seal.Inspect(ctx, s.DB)
		if got := storedJSON(t, s); got != original || err != nil || len(needed) > 0 {
			t.Errorf("after decrypting, the store needs %v (%v) and has\n%s\nwant\n%s", needed, err, got, original)
		}
		convert(seal.Encrypting, seal.Encrypted) // sealer has outlived its first key
		wantProxyAndWebhook(t, storetest.OpenWithMasters(t, url, "n2", masters), 5, "hunter2")
		if stored := storedJSON(t, s); strings.Contains(stored, "hunter2") {
			t.Errorf("the encrypted store has:\n%s", stored)
		}
	})
}

// An account may be created while the settings that were stored under its ID are being deleted, together with their key.
func TestNewOwnerDoesNotKeepAKeyThatIsBeingDeleted(t *testing.T) {
	t.Parallel()
	ctx, url, masters := storetest.Context(t), storetest.NewPostgres(t), storetest.ParseMasters(t, 1, "a")
	s := storetest.OpenWithMasters(t, url, "n1", masters)
	putProxyAndWebhook(t, s, 5, "creates the key")
	sealed := make(chan []byte, 1)
	storetest.Must(t, s.DB.DoTxn(ctx, nil, func(deletion context.Context) error {
		_, err := s.DB.Exec(deletion, "SET LOCAL idle_in_transaction_session_timeout = 0")
		storetest.Must(t, errors.Join(err, seal.DeleteKey(deletion, s.DB, 5)))
		go func() {
			w, err := s.Keyring.Sealer(5).Begin(ctx)
			if err != nil {
				t.Error(err)
			}
			defer w.End()
			sealed <- w.Seal(anyColumn, []byte("secret"))
		}()
		testwait.Eventually(t, "the owner to read the key", func() bool {
			const waiting = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
			return len(sealed) > 0 || len(storetest.Column(t, s, waiting)) > 0
		})
		return nil
	}))
	wantOpens(t, storetest.OpenWithMasters(t, url, "n2", masters).Keyring.Sealer(5), <-sealed, "secret")
}
