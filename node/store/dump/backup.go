package dump

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/util/random"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/fence"
	"session-manager/node/store/outbox"
	"session-manager/node/store/seal"
)

// An old copy of the store must not be used like the store itself: the ratchets have advanced since, so its accounts
// would reuse encryption keys. Nodes recognize an old copy by its counter, which is behind etcd's, or by the mark that
// Backup leaves in it (protocol rule 1).

// Backups makes backups of the store, recognizes copies of it, and puts a restored one into service.
type Backups struct {
	db       *database.Client
	identity *fence.IdentityStore
	keyring  *seal.Keyring
}

// NewBackups returns a Backups for db. Only AcceptBackup needs keyring. Backup and DumpCommand need no identity either, and work with
// any schema.
func NewBackups(db *database.Client, identity *fence.IdentityStore, keyring *seal.Keyring) *Backups {
	return &Backups{db: db, identity: identity, keyring: keyring}
}

// AcceptBackup prepares a store that was restored from a backup for use, and starts a new generation of the cluster.
// Accounts lose their Signal sessions and sender keys, and continue with new ones. They stay linked. Outbox items that are
// due fail, because they may have been sent since the backup was made. An encrypted store needs its master keys.
func (b *Backups) AcceptBackup(ctx context.Context) (id ownership.Identity, err error) {
	err = b.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if id, err = b.identity.NewGeneration(ctx); err != nil {
			return err
		}
		for _, statement := range []string{
			"UPDATE birth SET backup = 'accepted' WHERE id = 1",
			"UPDATE fences SET generation = (SELECT generation FROM birth), revision = 0", // ends sessions that still run
			"DELETE FROM whatsmeow_sessions",
			"DELETE FROM whatsmeow_sender_keys",
			"DELETE FROM link_tokens", // they may have been used or revoked since the backup was made
		} {
			if _, err := b.db.Exec(ctx, statement); err != nil {
				return b.db.WrapError(err)
			}
		}
		if err := outbox.FailRestored(ctx, b.db); err != nil {
			return b.db.WrapError(err)
		}
		return b.db.WrapError(b.skipPreKeys(ctx))
	})
	if err != nil {
		return id, err
	}
	return id, b.recordFile(ctx) // otherwise a single node would take the restored file for a copy and reset it again
}

const (
	// SkippedPreKeys is the number of prekey IDs to skip. An account uses up some 50 a day, and more if it gets many
	// messages that it can't decrypt.
	SkippedPreKeys = 1 << 16
	// maxPreKeyID is the highest prekey ID, which has 24 bits.
	maxPreKeyID = 1<<24 - 1
)

// skipPreKeys advances the prekey IDs of all devices past those that may have been used since the backup was made. It
// keeps the uploaded prekeys, because WhatsApp may still hand them out.
func (b *Backups) skipPreKeys(ctx context.Context) error {
	type linked struct {
		jid     string
		cliente ownership.Cliente
		last    int64
	}
	// A device that neither has an account nor is being moved was logged out.
	rows, err := b.db.Query(ctx, `SELECT d.jid, COALESCE(c.cliente, p.cliente),
			(SELECT COALESCE(MAX(k.key_id), 0) FROM whatsmeow_pre_keys k WHERE k.jid = d.jid)
		FROM whatsmeow_device d LEFT JOIN clientes c ON c.jid = d.jid
		LEFT JOIN portings p ON p.jid = d.jid AND p.stage IN ('copying', 'stored', 'exporting')
		WHERE c.cliente IS NOT NULL OR p.cliente IS NOT NULL`)
	devices, err := dbutil.ConvertRowFn[linked](func(row dbutil.Scannable) (d linked, err error) {
		return d, row.Scan(&d.jid, &d.cliente, &d.last)
	}).NewRowIter(rows, err).AsList()
	if err != nil {
		return err
	}
	if _, err := b.db.Exec(ctx, "DELETE FROM whatsmeow_pre_keys WHERE uploaded = false"); err != nil {
		return err
	}
	for _, d := range devices {
		if err := b.addPreKey(ctx, d.cliente, d.jid, min(d.last+SkippedPreKeys, (d.last+maxPreKeyID)/2)); err != nil {
			return err
		}
	}
	return nil
}

// addPreKey gives the device jid of account c a new prekey with the given ID.
func (b *Backups) addPreKey(ctx context.Context, c ownership.Cliente, jid string, id int64) error {
	w, err := beginWrite(ctx, b.keyring, c)
	if err != nil {
		return err
	}
	defer w.End()
	stored, err := device.PreKeys.Seal(w, random.Bytes(32))
	if err != nil {
		return err
	}
	_, err = b.db.Exec(ctx, "INSERT INTO whatsmeow_pre_keys (jid, key_id, key, sealed, uploaded) VALUES ($1, $2, $3, $4, false)",
		jid, id, stored.Columns[0], stored.Sealed)
	return err
}

// markSQL returns the statement that marks a copy of the store as a backup. Its tables are in schema. A store from before migration 18 has
// no place for the mark, and gets an empty statement.
func (b *Backups) markSQL(ctx context.Context, schema string) (string, error) {
	if found, err := b.db.HasColumn(ctx, "birth", "backup"); err != nil || !found {
		return ";", b.db.WrapError(err)
	}
	return "UPDATE " + schema + ".birth SET backup = 'made';", nil
}

// Backup writes a consistent copy of a store in SQLite to a new file, and marks it as a backup. Nodes may keep running.
func (b *Backups) Backup(ctx context.Context, file string) (err error) {
	if _, err := os.Lstat(file); err == nil {
		return fmt.Errorf("%s already exists; choose a new file name", file)
	}
	mark, err := b.markSQL(ctx, "main")
	if err != nil {
		return err
	}

	part := file + ".part"
	defer func() {
		_ = os.Remove(part + database.UsersLockSuffix)
		if err != nil {
			_ = os.Remove(part)
		}
	}()
	f, err := os.OpenFile(part, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600) // SQLite keeps the permissions of an empty file
	if err != nil {
		return err
	}
	if err := f.Close(); err != nil {
		return err
	}
	if _, err := b.db.Exec(ctx, "VACUUM INTO $1", part); err != nil {
		return b.db.WrapError(err)
	}
	backup, err := database.Open(ctx, database.Config{URL: "sqlite:" + part})
	if err != nil {
		return err
	}
	_, err = backup.ExecContext(ctx, mark)
	if err = errors.Join(err, backup.Close()); err != nil {
		return err
	}
	return os.Rename(part, file)
}

// DumpCommand returns a shell command that does for Postgres what Backup does for SQLite. The command contains no
// password.
func (b *Backups) DumpCommand(ctx context.Context, file string) (string, error) {
	var schema string
	if err := b.db.QueryRow(ctx, "SELECT quote_ident(current_schema())").Scan(&schema); err != nil {
		return "", b.db.WrapError(err)
	}
	mark, err := b.markSQL(ctx, schema)
	if err != nil {
		return "", err
	}

	u, err := url.Parse(b.db.Pool.Address)
	if err != nil {
		return "", err
	}
	u.User = url.User(u.User.Username())
	file = shellQuote(file)
	return fmt.Sprintf("pg_dump --no-owner --file=%s %s && echo %s >> %s",
		file, shellQuote(u.String()), shellQuote(mark), file), nil
}

// shellQuote quotes a word for a POSIX shell.
func shellQuote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
