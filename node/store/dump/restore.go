package dump

import (
	"context"
	"net/http"
	"time"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/util/random"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/admin"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/outbox"
)

// AcceptOptions are the choices for AcceptBackup.
type AcceptOptions struct {
	Suspend bool // see ownership.Restore
	// KeepOutbox leaves due outbox items queued. One that was sent after the backup was made is repeated under the same message ID.
	// Without it, all due items fail.
	KeepOutbox bool
}

// AcceptBackup prepares a store that was restored from a backup for use, and starts a new generation of the cluster.
// Accounts lose their Signal sessions and sender keys, and continue with new ones. They stay linked.
// An encrypted store needs its master keys.
func (b *Backups) AcceptBackup(ctx context.Context, o AcceptOptions) (id ownership.Identity, err error) {
	state, command := ownership.BackupAccepted, "accept-backup"
	if o.Suspend {
		state = ownership.BackupSuspended
		command += " --hold"
	}

	err = b.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if id, err = b.identity.NewGeneration(ctx); err != nil {
			return err
		}
		_, err := b.db.Exec(ctx, "UPDATE birth SET backup = $1, suspended = $2, restored_at = $3 WHERE id = 1",
			string(state), o.Suspend, database.Micros(time.Now()))
		if err != nil {
			return b.db.WrapError(err)
		}

		if err := b.resetRatchets(ctx); err != nil {
			return err
		}
		// Link tokens may have been used or revoked since the backup was made.
		if _, err := b.db.Exec(ctx, "DELETE FROM link_tokens"); err != nil {
			return b.db.WrapError(err)
		}

		if !o.KeepOutbox {
			if err := outbox.FailRestored(ctx, b.db); err != nil {
				return b.db.WrapError(err)
			}
		}
		if err := eventlog.SkipAfterRestore(ctx, b.db, id.Generation); err != nil {
			return b.db.WrapError(err)
		}
		if err := b.skipPreKeys(ctx); err != nil {
			return b.db.WrapError(err)
		}
		return b.audit(ctx, command)
	})
	if err != nil {
		return id, err
	}
	return id, b.recordFile(ctx) // otherwise a single node would take the restored file for a copy and reset it again
}

// Resume ends a suspension, and reports whether there was one. It starts a new generation, so that running nodes restart their sessions.
func (b *Backups) Resume(ctx context.Context) (wasSuspended bool, err error) {
	err = b.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		n, err := database.RowsAffected(b.db.Exec(ctx, `UPDATE birth
			SET suspended = false, restored_at = $1, generation = generation + 1, bootstrapped = false, revision = 0 WHERE suspended`,
			database.Micros(time.Now())))
		if wasSuspended = n > 0; err != nil || !wasSuspended {
			return b.db.WrapError(err)
		}
		return b.audit(ctx, "resume")
	})
	return wasSuspended, err
}

// audit records a command in the audit log.
func (b *Backups) audit(ctx context.Context, command string) error {
	entry := account.AuditEntry{
		At: time.Now().UTC(), Method: account.AuditCommand, Path: command, Status: http.StatusOK, Node: b.db.Process.Node,
	}
	return admin.NewAuditLog(b.db).PutAuditEntry(ctx, entry)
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
