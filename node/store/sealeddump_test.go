package store_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/dump"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

// exportWithSecrets returns the rows of an account with a secret on every path, from an encrypted store.
func exportWithSecrets(t *testing.T) (*linkedAccount, importexport.Move, []importexport.Rows) {
	t.Helper()
	from := storetest.OpenEncrypted(t, storetest.NewSQLite(t))
	l := linkWithSecrets(t, from)
	all, _ := exportRows(t, from, importexport.Move{Cliente: 5, JID: l.jid})
	return l, importexport.Move{Cliente: 51, JID: l.jid, Run: "r"}, all
}

// storeRows runs an import up to its last step.
func storeRows(t *testing.T, s *store.Store, m importexport.Move, all []importexport.Rows) {
	t.Helper()
	storetest.Must(t, s.Importer.BeginImport(storetest.Context(t), m))
	for _, rows := range all {
		storetest.Must(t, s.Importer.PutRows(storetest.Context(t), m, rows))
	}
	storetest.Must(t, s.Importer.EndImport(storetest.Context(t), m))
}

func TestImportSealsAndExportOpens(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		l, m, all := exportWithSecrets(t)
		s := storetest.OpenEncrypted(t, url)
		importRows(t, s, m, all)
		l.wantHidden(s)
		a, _ := storetest.Acquire(t, s, 51, 10)
		l.wantReadable(a)

		all, _ = exportRows(t, s, m)
		plain := storetest.Open(t, storetest.NewSQLite(t), "n2")
		importRows(t, plain, m, all)
		a, _ = storetest.Acquire(t, plain, 51, 10)
		l.wantReadable(a)
	})
}

// TestImportFinishesUnderAnotherAccount repeats an interrupted import with another ID, after the source has given up the account.
func TestImportFinishesUnderAnotherAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		l, m, all := exportWithSecrets(t)
		s := storetest.OpenEncrypted(t, url)
		storeRows(t, s, m, all)
		m.Cliente = 52
		storetest.Must(t, s.Importer.StartImported(storetest.Context(t), m, 0))
		l.wantHidden(s)
		a, _ := storetest.Acquire(t, s, 52, 10)
		l.wantReadable(a)
	})
}

func TestImportNoticesThatEncryptionHasBegun(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		l, m, all := exportWithSecrets(t)
		withKey, withoutKey, ctx := storetest.OpenEncryptable(t, url), storetest.Open(t, url, "n2"), storetest.Context(t)
		storetest.Must(t, withoutKey.Importer.BeginImport(ctx, m))
		storetest.Must(t, storetest.OpenEncrypted(t, url).Keyring.SetMode(ctx, seal.Encrypting))
		if err := withoutKey.Importer.PutRows(ctx, m, all[0]); !errors.Is(err, seal.ErrNoKeyFile) {
			t.Errorf("got %v, want ErrNoKeyFile", err)
		}
		importRows(t, withKey, m, all)
		l.wantHidden(withKey)
	})
}

// TestImportRejectsZerosAsKeys imports what an encrypted store holds in place of a device's keys.
func TestImportRejectsZerosAsKeys(t *testing.T) {
	t.Parallel()
	_, m, all := exportWithSecrets(t)
	all[0].Values[0][slices.Index(all[0].Columns, "identity_key")] = make([]byte, 32)
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	storetest.Must(t, s.Importer.BeginImport(storetest.Context(t), m))
	err := s.Importer.PutRows(storetest.Context(t), m, all[0])
	if _, rejected := errors.AsType[*importexport.RejectedError](err); !rejected || !strings.Contains(err.Error(), "zeros") {
		t.Errorf("got %v, want a rejection", err)
	}
}

func TestExportFailsOnASecretThatDoesNotOpen(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.OpenEncrypted(t, storetest.NewSQLite(t)), storetest.Context(t)
	l := linkWithSecrets(t, s)
	_, err := s.DB.Exec(ctx, "UPDATE whatsmeow_nct_salt SET salt = $1", sealWith(t, ctx, s.Keyring.Sealer(5), "belongs to another column"))
	storetest.Must(t, err)
	err = s.Exporter.ReadRows(ctx, importexport.Move{Cliente: 5, JID: l.jid}, func(importexport.Rows) error { return nil })
	if !errors.Is(err, account.ErrCorrupt) {
		t.Errorf("got %v, want ErrCorrupt", err)
	}
}

// TestAcceptBackupSealsItsPreKeys restores a backup that was made during an import, whose device has no account yet.
func TestAcceptBackupSealsItsPreKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		_, m, all := exportWithSecrets(t)
		s, ctx := storetest.OpenEncrypted(t, url), storetest.Context(t)
		storetest.Must(t, s.Identity.PutIdentity(ctx, ownership.Identity{UUID: "u", Generation: 1}))
		storetest.PairedAccount(t, s, 6, 1, "5491100000006")
		storeRows(t, s, m, all)
		if _, err := storetest.Open(t, url, "n2").Backups.AcceptBackup(ctx, dump.AcceptOptions{}); !errors.Is(err, seal.ErrNoKeyFile) {
			t.Errorf("without a key file: got %v, want ErrNoKeyFile", err)
		}
		_, err := s.Backups.AcceptBackup(ctx, dump.AcceptOptions{})
		storetest.Must(t, err)
		storetest.Must(t, s.Importer.StartImported(ctx, m, 0))
		for _, key := range storetest.Column(t, s, "SELECT key FROM whatsmeow_pre_keys") {
			if key != string(make([]byte, 32)) {
				t.Errorf("the prekey %x is unencrypted", key)
			}
		}
		for _, c := range []ownership.Cliente{6, 51} {
			a, _ := storetest.AcquireWithToken(t, s, c, ownership.Token{Generation: 9, Revision: 1})
			d, err := a.Container.Device(ctx)
			storetest.Must(t, err)
			if keys, err := d.PreKeys.GetOrGenPreKeys(ctx, 1); err != nil || keys[0].KeyID < 1000 {
				t.Errorf("account %s: got %v, %v; want a prekey beyond the skipped IDs", c, keys, err)
			}
		}
	})
}
