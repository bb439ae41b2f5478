package store_test

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/device"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// secretPrefix starts every secret that a test chooses.
const secretPrefix = "top secret "

// secretPath is one way to store a secret, and one way to read it.
type secretPath struct {
	put func(ctx context.Context, secret []byte) error
	get func(ctx context.Context) ([]byte, error)
}

// secretPaths returns every path of a secret that is sealed in place. Each uses a row of its own.
func secretPaths(a *store.Account, d *wastore.Device) map[string]secretPath {
	s, them := storetest.Stores(d), storetest.LID(1)
	ratchet := func(address string) func(context.Context) ([]byte, error) {
		return func(ctx context.Context) ([]byte, error) {
			found, err := s.GetManySessions(ctx, []string{address})
			return found[address], err
		}
	}
	buffered := func(hash byte) func(context.Context) ([]byte, error) {
		return func(ctx context.Context) ([]byte, error) {
			e, err := s.GetBufferedEvent(ctx, [32]byte{hash})
			if e == nil {
				return nil, err
			}
			return e.Plaintext, err
		}
	}
	messageSecret := func(id string) func(context.Context) ([]byte, error) {
		return func(ctx context.Context) ([]byte, error) {
			secret, _, err := s.GetMessageSecret(ctx, them, them, id)
			return secret, err
		}
	}
	text := func(id string) func(context.Context) ([]byte, error) {
		return func(ctx context.Context) ([]byte, error) {
			_, text, err := s.GetOutgoingEvent(ctx, them, them, id)
			return text, err
		}
	}
	syncKey := func(ctx context.Context, secret []byte) error {
		return s.PutAppStateSyncKey(ctx, []byte("id"), wastore.AppStateSyncKey{Data: secret, Fingerprint: []byte("f")})
	}
	send := func(ctx context.Context, id string, ratchet, text []byte) error {
		ctx, end := a.Container.BeginSend(ctx, account.Send{Key: id, MessageID: id, Event: "{}"}, true)
		defer end()
		return errors.Join(s.AddOutgoingEvent(ctx, them, id, "f", text), s.PutManySessions(ctx, map[string][]byte{id + ":1": ratchet}))
	}
	// receive stores a decryption and a message secret with an event.
	receive := func(ctx context.Context, id string, hash byte, secret []byte) error {
		ctx = a.Guard.OnFailure(ctx, func(error) {})
		return errors.Join(s.DoDecryptionTxn(ctx, func(ctx context.Context) error {
			return errors.Join(s.PutSession(ctx, id+":1", secret), s.PutSenderKey(ctx, "group", id, secret),
				s.PutBufferedEvent(ctx, [32]byte{hash}, secret, time.Now()))
		}), s.PutMessageSecret(ctx, them, them, id, secret),
			a.Inbox.PutIncoming(ctx, storetest.Incoming(id, storetest.AnaLID, storetest.Ana, account.EventMessage)))
	}
	return map[string]secretPath{
		"ratchet": {func(ctx context.Context, secret []byte) error {
			return s.PutManySessions(ctx, map[string][]byte{"alone:1": secret})
		}, ratchet("alone:1")},
		"moved ratchet": {func(ctx context.Context, secret []byte) error {
			return errors.Join(s.PutManySessions(ctx, map[string][]byte{storetest.Phone(2).SignalAddress().String(): secret}),
				s.MigratePNToLID(ctx, storetest.Phone(2), storetest.LID(2)))
		}, ratchet(storetest.LID(2).SignalAddress().String())},
		"ratchet of a send": {func(ctx context.Context, secret []byte) error { return send(ctx, "S1", secret, secret) },
			func(ctx context.Context) ([]byte, error) {
				ctx, end := a.Container.BeginSend(ctx, account.Send{}, false) // Postgres then also prefetches the salt
				defer end()
				return ratchet("S1:1")(ctx)
			}},
		"text of a send": {func(ctx context.Context, secret []byte) error { return send(ctx, "S2", secret, secret) }, text("S2")},
		"text":           {func(ctx context.Context, secret []byte) error { return s.AddOutgoingEvent(ctx, them, "T", "f", secret) }, text("T")},
		"sender key": {func(ctx context.Context, secret []byte) error { return s.PutSenderKey(ctx, "group", "alone", secret) },
			func(ctx context.Context) ([]byte, error) { return s.GetSenderKey(ctx, "group", "alone") }},
		"received ratchet":   {func(ctx context.Context, secret []byte) error { return receive(ctx, "R1", 1, secret) }, ratchet("R1:1")},
		"received plaintext": {func(ctx context.Context, secret []byte) error { return receive(ctx, "R2", 2, secret) }, buffered(2)},
		"received secret":    {func(ctx context.Context, secret []byte) error { return receive(ctx, "R3", 3, secret) }, messageSecret("R3")},
		"received sender key": {func(ctx context.Context, secret []byte) error { return receive(ctx, "R4", 4, secret) },
			func(ctx context.Context) ([]byte, error) { return s.GetSenderKey(ctx, "group", "R4") }},
		"decryption without an event": {func(ctx context.Context, secret []byte) error {
			return s.DoDecryptionTxn(ctx, func(ctx context.Context) error {
				return errors.Join(s.PutSession(ctx, "D1:1", secret), s.PutBufferedEvent(ctx, [32]byte{5}, secret, time.Now()))
			})
		}, buffered(5)},
		"decryption in a transaction": {func(ctx context.Context, secret []byte) error {
			return s.DoDecryptionTxn(ctx, func(ctx context.Context) error {
				return errors.Join(s.RemovePreKey(ctx, 999), s.PutSession(ctx, "D2:1", secret),
					s.PutBufferedEvent(ctx, [32]byte{6}, secret, time.Now()))
			})
		}, buffered(6)},
		"history chunk": {func(ctx context.Context, secret []byte) error {
			return a.History.PutChunk(ctx, account.HistoryChunk{ID: "H", Priority: 1, Announcement: secret})
		}, func(ctx context.Context) ([]byte, error) {
			_, announcement, err := a.History.NextChunk(ctx, nil)
			return announcement, err
		}},
		"message secret": {func(ctx context.Context, secret []byte) error {
			return s.PutMessageSecret(ctx, them, them, "M", secret)
		},
			messageSecret("M")},
		"secret from the history": {func(ctx context.Context, secret []byte) error {
			return s.PutMessageSecrets(ctx, []wastore.MessageSecretInsert{{Chat: them, Sender: them, ID: "H", Secret: secret}})
		}, messageSecret("H")},
		"sync key": {syncKey, func(ctx context.Context) ([]byte, error) {
			key, err := s.GetAppStateSyncKey(ctx, []byte("id"))
			if key == nil {
				return nil, err
			}
			return key.Data, err
		}},
		"all sync keys": {syncKey, func(ctx context.Context) ([]byte, error) {
			keys, err := s.GetAllAppStateSyncKeys(ctx)
			if len(keys) == 0 {
				return nil, err
			}
			return keys[0].Data, err
		}},
		"token": {func(ctx context.Context, secret []byte) error {
			return s.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: them, Token: secret, Timestamp: time.Now()})
		}, func(ctx context.Context) ([]byte, error) {
			token, err := s.GetPrivacyToken(ctx, them)
			if token == nil {
				return nil, err
			}
			return token.Token, err
		}},
		"salt": {s.PutNCTSalt, s.GetNCTSalt},
	}
}

// linkedAccount is account 5 with a secret on every path.
type linkedAccount struct {
	t       *testing.T
	jid     types.JID
	private [][]byte // the device's keys, and then those of its prekeys
}

const pathSecret = secretPrefix + "of a path"

func deviceKeys(d *wastore.Device) [][]byte {
	return [][]byte{d.NoiseKey.Priv[:], d.IdentityKey.Priv[:], d.SignedPreKey.Priv[:], d.AdvSecretKey}
}

func linkWithSecrets(t *testing.T, s *store.Store) *linkedAccount {
	t.Helper()
	ctx := storetest.Context(t)
	a, d, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
	l := &linkedAccount{t: t, jid: *d.ID, private: deviceKeys(d)}
	preKeys, err := d.PreKeys.GetOrGenPreKeys(ctx, 3)
	storetest.Must(t, err)
	one, err := d.PreKeys.GenOnePreKey(ctx)
	storetest.Must(t, err)
	for _, key := range append(preKeys, one) {
		l.private = append(l.private, key.Priv[:])
	}
	for name, path := range secretPaths(a, d) {
		if err := path.put(ctx, []byte(pathSecret)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	d.PushName = "saved again"
	storetest.Must(t, d.Save(ctx))
	return l
}

// wantReadable checks that a new owner, which has no caches, reads all secrets.
func (l *linkedAccount) wantReadable(a *store.Account) {
	t, ctx := l.t, storetest.Context(l.t)
	t.Helper()
	d, err := a.Container.Device(ctx)
	storetest.Must(t, err)
	got := deviceKeys(d)
	preKeys, err := d.PreKeys.GetOrGenPreKeys(ctx, 3)
	storetest.Must(t, err)
	one, err := d.PreKeys.GetPreKey(ctx, 4)
	storetest.Must(t, err)
	for _, key := range append(preKeys, one) {
		got = append(got, key.Priv[:])
	}
	if !slices.EqualFunc(got, l.private, bytes.Equal) {
		t.Errorf("got the private keys %x, want %x", got, l.private)
	}
	paths := secretPaths(a, d)
	for _, name := range slices.Sorted(maps.Keys(paths)) {
		if got, err := paths[name].get(ctx); err != nil || string(got) != pathSecret {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

// wantHidden checks that no column of s contains a secret, and that every secret column of a device has only sealed values.
func (l *linkedAccount) wantHidden(s *store.Store) {
	l.t.Helper()
	for line := range strings.Lines(storetest.DumpTables(l.t, s)) {
		if strings.Contains(line, secretPrefix) {
			l.t.Errorf("a secret is unencrypted in %q", line)
		}
	}
	all := storetest.DumpTables(l.t, s)
	for i, key := range l.private {
		if strings.Contains(all, string(key)) {
			l.t.Errorf("private key %d is unencrypted", i)
		}
	}
	forEachSealedColumn(func(table, column string) {
		values := storetest.Column(l.t, s, "SELECT "+column+" FROM "+table)
		if len(values) == 0 || slices.ContainsFunc(values, func(v string) bool { return !s.Keyring.IsSealed([]byte(v)) }) {
			l.t.Errorf("%s.%s has the values %q, want only sealed ones and at least one", table, column, values)
		}
	})
}

// forEachSealedColumn calls fn for each column that holds sealed values of devices.
func forEachSealedColumn(fn func(table, column string)) {
	for _, table := range schema.Tables {
		if _, isPacked := device.PackedKeysOf(table.Name); isPacked {
			fn(table.Name, "sealed")
		} else if table.Device != "" {
			for _, column := range table.Secret {
				fn(table.Name, column)
			}
		}
	}
}
