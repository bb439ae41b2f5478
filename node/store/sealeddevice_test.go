package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/device"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

func TestPackedKeysAreTheSchemasSecrets(t *testing.T) {
	t.Parallel()
	for _, packed := range []device.PackedKeys{device.DeviceKeys, device.PreKeys} {
		if table, _ := schema.Find(packed.Table); !slices.Equal(table.Secret, packed.Columns) {
			t.Errorf("%s packs %v, but its secrets are %v", packed.Table, packed.Columns, table.Secret)
		}
	}
}

func TestEncryptedStoreHidesEverySecretOfADevice(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenEncrypted(t, url)
		l := linkWithSecrets(t, s)
		l.wantHidden(s)
		a, _ := storetest.Acquire(t, storetest.OpenEncrypted(t, url), 5, 2)
		l.wantReadable(a)
	})
}

func TestSecretsAreReadableInTheOtherMode(t *testing.T) {
	t.Parallel()
	for name, open := range map[seal.Mode]func(*testing.T, string) *store.Store{seal.Encrypting: storetest.OpenEncryptable,
		seal.Decrypting: storetest.OpenEncrypted} {
		t.Run(string(name), func(t *testing.T) {
			t.Parallel()
			storetest.OnBoth(t, func(t *testing.T, url string) {
				s := open(t, url)
				l := linkWithSecrets(t, s)
				storetest.Must(t, s.Keyring.SetMode(storetest.Context(t), name))
				a, d, _ := storetest.PairedAccount(t, s, 5, 2, "")
				storetest.Must(t, d.Save(storetest.Context(t))) // this must leave the keys in one form
				l.wantReadable(a)
			})
		})
	}
}

// TestPrefetchOpensTokensAndSalt checks the values that the read of a send's ratchets caches on Postgres.
func TestPrefetchOpensTokensAndSalt(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.OpenEncrypted(t, storetest.NewPostgres(t)), storetest.Context(t)
	linkWithSecrets(t, s)
	a, d, _ := storetest.PairedAccount(t, s, 5, 2, "")
	storetest.Must(t, d.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)))
	sending, end := a.Container.BeginSend(ctx, account.Send{}, false)
	_, err := d.Sessions.GetManySessions(sending, []string{storetest.LID(1).SignalAddress().String()})
	end()
	storetest.Must(t, err)
	_, err = s.DB.Exec(ctx, "TRUNCATE whatsmeow_privacy_tokens, whatsmeow_nct_salt")
	storetest.Must(t, err)
	for _, name := range []string{"token", "salt"} {
		if got, err := secretPaths(a, d)[name].get(ctx); err != nil || string(got) != pathSecret {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestSecretThatDoesNotOpenIsCorrupt(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenEncrypted(t, url), storetest.Context(t)
		linkWithSecrets(t, s)
		a, d, _ := storetest.PairedAccount(t, s, 5, 2, "")
		foreign := sealWith(t, ctx, s.Keyring.Sealer(5), "belongs to another column")
		forEachSealedColumn(func(table, column string) {
			_, err := s.DB.Exec(ctx, "UPDATE "+table+" SET "+column+" = $1", foreign)
			storetest.Must(t, err)
		})
		errs := make(map[string]error)
		for name, path := range secretPaths(a, d) {
			_, errs[name] = path.get(ctx)
		}
		_, errs["prekey"] = d.PreKeys.GetPreKey(ctx, 1)
		_, errs["prekeys"] = d.PreKeys.GetOrGenPreKeys(ctx, 3)
		_, errs["device"] = a.Container.Device(ctx)
		for name, err := range errs {
			if !errors.Is(err, account.ErrCorrupt) {
				t.Errorf("%s: got %v, want ErrCorrupt", name, err)
			}
		}
	})
}

func TestZerosAreNeverUsedAsKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenEncrypted(t, url), storetest.Context(t)
		linkWithSecrets(t, s)
		a, d, _ := storetest.PairedAccount(t, s, 5, 2, "")
		for _, table := range []string{"whatsmeow_device", "whatsmeow_pre_keys"} {
			_, err := s.DB.Exec(ctx, "UPDATE "+table+" SET sealed = NULL")
			storetest.Must(t, err)
		}
		if key, err := d.PreKeys.GetPreKey(ctx, 1); !errors.Is(err, account.ErrCorrupt) {
			t.Errorf("got the prekey %v, %v; want ErrCorrupt", key, err)
		}
		if _, err := a.Container.Device(ctx); !errors.Is(err, account.ErrCorrupt) {
			t.Errorf("got %v for the device, want ErrCorrupt", err)
		}
	})
}

// TestPlainKeysWinOverAStaleSealedValue writes keys as a program would that doesn't know the column sealed.
func TestPlainKeysWinOverAStaleSealedValue(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenEncrypted(t, url), storetest.Context(t)
		linkWithSecrets(t, s)
		newer := bytes.Repeat([]byte{0x48}, 32) // clamping doesn't change it
		for _, packed := range []device.PackedKeys{device.DeviceKeys, device.PreKeys} {
			_, err := s.DB.Exec(ctx, fmt.Sprintf("UPDATE %s SET %s = $1", packed.Table, strings.Join(packed.Columns, " = $1, ")), newer)
			storetest.Must(t, err)
		}
		_, d, _ := storetest.PairedAccount(t, s, 5, 2, "")
		preKey, err := d.PreKeys.GetPreKey(ctx, 1)
		storetest.Must(t, err)
		for i, key := range append(deviceKeys(d), preKey.Priv[:]) {
			if !bytes.Equal(key, newer) {
				t.Errorf("key %d is %x, want %x", i, key, newer)
			}
		}
	})
}
