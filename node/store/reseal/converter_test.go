package reseal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/seal"
)

func TestEverySecretColumnIsEncryptedAndRestored(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		f.addAccount(52)
		f.addWebhook(0)
		f.addSessions(51, pageRows+1)
		before := f.snapshot()
		for column, values := range before {
			if !strings.Contains(values, "secret") {
				t.Errorf("%s has no test value; add one to addAccount", column)
			}
		}
		session, _ := f.session(52)
		settings, err := f.Settings.Settings(f.ctx, 52)
		f.must(err)

		converted := f.encrypt()
		f.wantNoSecrets()
		if got, isSealed := f.session(52); got != session || !isSealed {
			t.Errorf("got session %q, sealed: %t; want %q", got, isSealed, session)
		}
		if got, err := f.Settings.Settings(f.ctx, 52); err != nil || got.Proxy != settings.Proxy {
			t.Errorf("got proxy %q, %v; want %q", got.Proxy, err, settings.Proxy)
		}
		if w, err := f.Webhooks.Webhook(f.ctx, webhookOf(0)); err != nil || !strings.HasSuffix(w.URL, "secret") {
			t.Errorf("got webhook %+v, %v", w, err)
		}
		if n := f.encrypt(); n != 0 {
			t.Errorf("the second run converted %d rows", n)
		}

		if n := f.decrypt(); n != converted {
			t.Errorf("decrypted %d rows, but encrypted %d", n, converted)
		}
		f.wantSnapshot(before)
		if n := f.count("whatsmeow_device WHERE sealed IS NOT NULL") + f.count("whatsmeow_pre_keys WHERE sealed IS NOT NULL"); n != 0 {
			t.Errorf("%d rows still have a sealed value", n)
		}
		if n := f.decrypt(); n != 0 {
			t.Errorf("the second run converted %d rows", n)
		}
	})
}

func TestEmptyAndNullValuesSurvive(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		f.exec("UPDATE whatsmeow_event_buffer SET plaintext = NULL")
		for _, statement := range []string{"UPDATE whatsmeow_privacy_tokens SET token = $1", "UPDATE whatsmeow_device SET adv_key = $1",
			"UPDATE whatsmeow_app_state_sync_keys SET key_id = $1"} {
			f.exec(statement, []byte{})
		}
		before := f.snapshot()
		f.encrypt()
		f.wantNoSecrets()
		f.decrypt()
		f.wantSnapshot(before)
	})
}

// Earlier releases deleted rows without overwriting them.
func TestEncryptRemovesDeletedSecretsFromASQLiteFile(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		if f.DB.Kind() != "sqlite" {
			return
		}
		f.addAccount(51)
		f.addSessions(51, 300)
		f.exec("PRAGMA secure_delete = OFF")
		f.exec("DELETE FROM whatsmeow_sessions WHERE their_id <> 'contact7'")
		f.exec("PRAGMA secure_delete = ON")
		f.encrypt()
		f.wantNoSecrets()
	})
}

func TestWriteBetweenReadAndSwapWins(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		tables, err := secretTables(f.ctx, f.DB)
		f.must(err)
		sessions := tables[slices.IndexFunc(tables, func(t *table) bool { return t.Name == "whatsmeow_sessions" })]
		for _, mode := range []seal.Mode{seal.Encrypting, seal.Decrypting} {
			f.must(f.Keyring.SetMode(f.ctx, mode))
			page, err := sessions.readPage(f.ctx, f.DB, nil)
			f.must(err)
			want := "written while " + string(mode)
			f.must(putSession(f.ctx, f.Store, 51, want))
			p := &pass{Converter: f.converter(), seals: mode.Seals()}
			f.must(p.convertPage(f.ctx, sessions, page))
			if got, _ := f.session(51); got != want || p.found != 1 || p.converted != 0 {
				t.Errorf("got session %q, with %d rows found and %d converted; want %q, 1 and 0", got, p.found, p.converted, want)
			}
		}
	})
}

func TestWritesOfARunningNodeAreKept(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		node := f.startNode()
		proxyOf := func(n int) string { return fmt.Sprintf("socks5://ali:%d@proxy.example:1080", n) }
		n := 0
		write := func() error {
			_, err := node.Settings.ChangeSettings(f.ctx, 51, func(s *account.Settings) error {
				if n > 0 && s.Proxy != proxyOf(n) && s.Proxy != proxyOf(n+1) { // the latter if this write is a retry
					return fmt.Errorf("got proxy %s after write %d", s.Proxy, n)
				}
				s.Proxy = proxyOf(n + 1)
				return nil
			})
			if err == nil {
				err = node.DB.WrapError(putSession(f.ctx, node, 51, fmt.Sprint(n+1)))
			}
			if err == nil {
				n++
			}
			return err
		}
		for i, convert := range []func() int64{f.encrypt, f.decrypt} {
			func() {
				var writing sync.WaitGroup
				defer writing.Wait()
				stop := make(chan struct{})
				defer close(stop)
				writing.Go(func() {
					for {
						if err := write(); errors.Is(err, account.ErrStoreUnavailable) && f.ctx.Err() == nil {
							continue
						} else if err != nil {
							t.Error(err)
						}
						select {
						case <-stop:
							return
						case <-time.After(10 * time.Millisecond): // on SQLite, a writer that never pauses would starve the other process
						}
					}
				})
				convert()
			}()
			if got, isSealed := f.session(51); got != fmt.Sprint(n) || isSealed != (i == 0) {
				t.Errorf("conversion %d: got session %s, sealed: %t; want %d", i, got, isSealed, n)
			}
		}
	})
}

// A first pass may find nothing only because the last sealed row has moved behind it.
func TestRowThatMovesBehindThePassIsConverted(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		f.addSessions(51, pageRows)
		f.must(f.Keyring.SetMode(f.ctx, seal.Encrypting))
		f.must(putSession(f.ctx, f.Store, 51, "moved"))
		f.exec("UPDATE whatsmeow_sessions SET their_id = 'zoe:0' WHERE their_id = 'ana:0'")
		c := f.converter()
		c.Progress = func(p Progress) {
			if p.Table == "whatsmeow_sessions" {
				f.exec("UPDATE whatsmeow_sessions SET their_id = 'ana:0' WHERE their_id = 'zoe:0'")
			}
		}
		_, err := c.Decrypt(f.ctx)
		f.must(err)
		if got, isSealed := f.session(51); got != "moved" || isSealed {
			t.Errorf("got session %q, sealed: %t", got, isSealed)
		}
	})
}

// interrupt cancels a conversion after the table of sessions.
func (f *fixture) interrupt(convert func(*Converter, context.Context) (int64, error)) {
	f.t.Helper()
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	c := f.converter()
	c.Progress = func(p Progress) {
		if p.Table == "whatsmeow_sessions" {
			cancel()
		}
	}
	if _, err := convert(c, ctx); !errors.Is(err, context.Canceled) {
		f.t.Fatalf("got %v, want the conversion to be canceled", err)
	}
}

func TestInterruptedConversionCanBeRepeatedOrReversed(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		before := f.snapshot()
		f.interrupt((*Converter).Encrypt)
		f.wantMode(seal.Encrypting)
		f.decrypt()
		f.wantSnapshot(before)

		f.interrupt((*Converter).Encrypt)
		f.encrypt()
		f.wantNoSecrets()
		f.interrupt((*Converter).Decrypt)
		f.wantMode(seal.Decrypting)
		f.decrypt()
		f.wantSnapshot(before)
	})
}

func TestConversionRefusesWhileANodeIsNotReady(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		before, c := f.snapshot(), f.converter()
		c.Members = func(context.Context) ([]ownership.Process, error) {
			return []ownership.Process{{Node: "cut-off", Incarnation: "old"}}, nil
		}
		if _, err := c.Encrypt(f.ctx); !errors.Is(err, seal.ErrNodesNotReady) || !strings.Contains(err.Error(), "cut-off") {
			t.Errorf("with a node that only etcd lists: got %v", err)
		}
		f.wantMode(seal.Plain)
		f.wantSnapshot(before)

		f.encrypt()
		f.open(ownership.Process{Node: "keyless", Incarnation: "i"}, nil)
		if _, err := f.converter().Decrypt(f.ctx); !errors.Is(err, seal.ErrNodesNotReady) {
			t.Errorf("with a node that has no key file: got %v", err)
		}
		f.wantMode(seal.Encrypted)
	})
}

func TestDamagedValueKeepsTheStoreFromBecomingPlain(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		f.addAccount(52)
		f.encrypt()
		damaged := append(slices.Clone(f.Keyring.Marker()), "damaged"...)
		f.exec("UPDATE whatsmeow_nct_salt SET salt = $2 WHERE our_jid = $1", jidOf(51), damaged)
		if _, err := f.converter().Decrypt(f.ctx); !errors.Is(err, seal.ErrCorrupt) || !strings.Contains(err.Error(), ": 51.") {
			t.Errorf("got %v, want an error that names only account 51", err)
		}
		f.wantMode(seal.Decrypting)
		if _, isSealed := f.session(52); isSealed {
			t.Error("the other account wasn't converted")
		}
		f.exec("DELETE FROM whatsmeow_nct_salt WHERE our_jid = $1", jidOf(51))
		f.decrypt()
	})
}

func TestDevicesWithoutAnAccount(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		const exporting, abandoned, loggedOut = 51, 52, 53
		for _, c := range []ownership.Cliente{exporting, abandoned} {
			f.addDevice(jidOf(c))
		}
		f.exec(`INSERT INTO portings (jid, cliente, stage, place, run, generation, revision, shared_until)
			VALUES ($1, $2, 'exporting', '', '', 0, 0, 0)`, jidOf(exporting), exporting)
		before := f.snapshot()
		f.addDevice(jidOf(loggedOut))
		f.exec("INSERT INTO forgotten_devices (jid) VALUES ($1)", jidOf(loggedOut))

		f.encrypt()
		f.wantNoSecrets()
		if _, isSealed := f.session(exporting); !isSealed {
			t.Error("the device that is being exported isn't sealed with its account's key")
		}
		f.decrypt()
		f.wantSnapshot(before)
	})
}

func TestOppositeCommandStopsAConversion(t *testing.T) {
	onBoth(t, func(t *testing.T, f *fixture) {
		f.addAccount(51)
		f.encrypt()
		other, c := f.open(seal.CommandProcess, f.masters), f.converter()
		if f.DB.Kind() == "sqlite" {
			f.startNode() // without a report, the other command would count as a node that has no key file
		}
		c.Progress = func(p Progress) {
			if p.Stage == Verifying && p.Table == "whatsmeow_retry_buffer" && p.IsTableDone {
				f.must(other.Keyring.SetMode(f.ctx, seal.Encrypting))
				f.must(putSession(f.ctx, other, 51, "sealed again"))
				f.must(other.Keyring.SetMode(f.ctx, seal.Decrypting))
			}
		}
		if _, err := c.Decrypt(f.ctx); !errors.Is(err, seal.ErrModeConflict) {
			t.Errorf("got %v, want a conflict", err)
		}
		if got, _ := f.session(51); got != "sealed again" || f.count("account_keys") == 0 {
			t.Errorf("got session %q, and %d account keys", got, f.count("account_keys"))
		}
	})
}
