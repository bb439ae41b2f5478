package purge

import (
	"context"
	"database/sql"
	"errors"
	"math/rand/v2"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
)

// A sweep deletes old rows that no index finds by age. It reads the rows of each device page by page, in the order of the primary key.
// Like the other deletions by age, it doesn't check the fence.

// MaxPreKeys is how many of a device's prekeys are kept. A prekey remains unused if a peer fetches it and never sends a
// message, or ignores the retry receipt that contains it. WhatsApp holds at most 812 for a device.
const MaxPreKeys = 10_000

// ExpiredKeyRetention is how long an API key is kept after it has expired: as long as the audit entries that name it.
const ExpiredKeyRetention = 90 * 24 * time.Hour

// Sweep is the position of one pass over all devices. The zero value is a pass that has not started.
type Sweep struct {
	// Done reports whether the pass is complete.
	Done bool

	started bool
	devices []string // the remaining devices, starting with the current one
	devicePosition

	afterLID  string // the last pair that was read; the pairs follow the devices
	pairsDone bool
}

// devicePosition is the position of a pass within the current device. Its hashes come first, then its secrets, and then its prekeys.
type devicePosition struct {
	afterHash  string // the last hash that was read
	hashesDone bool
	after      [3]string // the chat, sender and ID of the last secret that was read
}

// SweepResult counts the secrets and prekeys that one step of a sweep has deleted.
type SweepResult struct{ Secrets, PreKeys int64 }

// Sweep advances a pass by one step, which deletes at most about limit rows of each table. After an error, the step can be repeated.
func (p *Pruner) Sweep(ctx context.Context, pos *Sweep, limit int) (result SweepResult, err error) {
	switch {
	case !pos.started:
		err = p.startSweep(ctx, pos)
	case len(pos.devices) > 0 && !pos.hashesDone:
		err = p.sweepHashes(ctx, pos, limit)
	case len(pos.devices) > 0:
		var more bool
		if result.Secrets, more, err = p.sweepSecrets(ctx, pos, limit); err != nil || more {
			break
		}
		if result.PreKeys, err = p.trimPreKeys(ctx, pos.devices[0], limit); err == nil && result.PreKeys < int64(limit) {
			pos.devices = pos.devices[1:]
			pos.devicePosition = devicePosition{}
		}
	default:
		err = p.sweepPairs(ctx, pos, limit)
	}
	pos.Done = pos.pairsDone
	return result, p.db.WrapError(err)
}

// startSweep cleans the small tables and lists the devices. Their order is random, so that passes that are cut short by restarts
// still reach every device.
func (p *Pruner) startSweep(ctx context.Context, pos *Sweep) error {
	now, err := p.db.Now(ctx)
	if err != nil {
		return err
	}

	// A probe is only written, never read. Its row stays if the process dies before deleting it.
	if _, err := p.db.Exec(ctx, "DELETE FROM probes"); err != nil {
		return err
	}
	cutoff := database.Micros(now.Add(-ExpiredKeyRetention))
	if _, err := p.db.Exec(ctx, "DELETE FROM api_keys WHERE expires_at > 0 AND expires_at < $1", cutoff); err != nil {
		return err
	}
	if _, err := p.db.Exec(ctx, "DELETE FROM link_tokens WHERE expires_at < $1", database.Micros(now)); err != nil {
		return err
	}
	rows, err := p.db.Query(ctx, "SELECT jid FROM whatsmeow_device")
	devices, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
	if err != nil {
		return err
	}
	rand.Shuffle(len(devices), func(i, j int) { devices[i], devices[j] = devices[j], devices[i] })
	pos.started, pos.devices = true, devices
	return nil
}

const (
	secretsAfter   = "our_jid = $1 AND (chat_jid, sender_jid, message_id) > ($2, $3, $4)"
	secretsOfPage  = secretsAfter + " AND (chat_jid, sender_jid, message_id) <= ($5, $6, $7)"
	secretsPageSQL = "SELECT chat_jid, sender_jid, message_id, expires_at FROM whatsmeow_message_secrets WHERE " + secretsAfter +
		" ORDER BY our_jid, chat_jid, sender_jid, message_id LIMIT $5"
	pruneSecretsSQL    = "DELETE FROM whatsmeow_message_secrets WHERE " + secretsOfPage + " AND expires_at < $8"
	setSecretExpirySQL = "UPDATE whatsmeow_message_secrets SET expires_at = $8 WHERE " + secretsOfPage + " AND expires_at IS NULL"
)

// sweepSecrets reads the next page of the current device's secrets, deletes the expired ones, and sets the expiry of those that have
// none. It writes only if there is something to change. more reports whether the page was full.
func (p *Pruner) sweepSecrets(ctx context.Context, pos *Sweep, limit int) (deleted int64, more bool, err error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, false, err
	}
	rows, err := p.db.Query(ctx, secretsPageSQL, pos.devices[0], pos.after[0], pos.after[1], pos.after[2], limit)
	last := pos.after
	expiries, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (expiry sql.NullInt64, err error) {
		err = row.Scan(&last[0], &last[1], &last[2], &expiry)
		return expiry, err
	}, err).AsList()
	var expired, undated bool
	for _, expiry := range expiries {
		expired, undated = expired || expiry.Valid && expiry.Int64 < database.Micros(now), undated || !expiry.Valid
	}
	change := func(statement string, t time.Time) (int64, error) {
		return database.RowsAffected(p.db.Exec(ctx, statement, pos.devices[0], pos.after[0], pos.after[1], pos.after[2],
			last[0], last[1], last[2], database.Micros(t)))
	}
	if err == nil && expired {
		deleted, err = change(pruneSecretsSQL, now)
	}
	if err == nil && undated {
		_, err = change(setSecretExpirySQL, now.Add(device.PollSecretTTL))
	}
	if err == nil {
		pos.after = last
	}
	return deleted, len(expiries) == limit, err
}

var trimPreKeysSQL = database.BatchDelete("whatsmeow_pre_keys", "jid = $1 AND key_id <= $3", "jid, key_id")

// trimPreKeys deletes at most limit of a device's oldest prekeys, if it has more than MaxPreKeys.
func (p *Pruner) trimPreKeys(ctx context.Context, device string, limit int) (int64, error) {
	var newest int64
	err := p.db.QueryRow(ctx, "SELECT key_id FROM whatsmeow_pre_keys WHERE jid = $1 ORDER BY key_id DESC LIMIT 1 OFFSET $2",
		device, MaxPreKeys).Scan(&newest)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	return database.RowsAffected(p.db.Exec(ctx, trimPreKeysSQL, device, limit, newest))
}

// pairsPageSQL reads up to $2 LIDs after $1 whose pairs have a row for account 0, and whether an account knows each pair.
const pairsPageSQL = `SELECT z.lid,
	(SELECT 1 FROM known_numbers k WHERE k.cliente <> 0 AND k.lid = z.lid AND k.pn = z.pn LIMIT 1) IS NOT NULL
	FROM known_numbers z WHERE z.cliente = 0 AND z.lid > $1 ORDER BY z.lid LIMIT $2`

// sweepPairs reads the next page of pairs, and deletes those that no account knows. Deletions by earlier releases have left them behind.
func (p *Pruner) sweepPairs(ctx context.Context, pos *Sweep, limit int) error {
	var unknown []string
	last := pos.afterLID
	rows, err := p.db.Query(ctx, pairsPageSQL, pos.afterLID, limit)
	page, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (known bool, err error) {
		if err = row.Scan(&last, &known); !known {
			unknown = append(unknown, last)
		}
		return known, err
	}, err).AsList()
	if err == nil && len(unknown) > 0 {
		err = p.db.DoTxn(ctx, nil, func(ctx context.Context) error { return contacts.DeleteUnknownPairs(ctx, p.db, unknown) })
	}
	if err == nil {
		pos.afterLID, pos.pairsDone = last, len(page) < limit
	}
	return err
}
