package purge

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/erased"
)

// An owner that ends can leave the plaintexts of handled messages in whatsmeow_event_buffer. They name no sender, and look like unhandled
// ones, which can't be decrypted again. But WhatsApp redelivers those at the next login. So once the account has caught up, an erasure can
// clear all earlier plaintexts. Until then, it is pending.

const (
	// bufferPageSize is how many rows of the buffer one statement reads. Nearly all have only a hash.
	bufferPageSize = 10_000
	// plaintextPollInterval is how often Finish looks whether a plaintext is gone.
	plaintextPollInterval = 100 * time.Millisecond
)

// CaughtUp notes that at this time, the account had handled all messages that WhatsApp had queued. It completes pending erasures.
// That reads all of the account's hashes, which would slow down every failover, so it is done only once after an erasure.
func (a *Account) CaughtUp(ctx context.Context, at time.Time) error {
	a.caughtUp.Store(&at)
	if time.Since(a.parts.Marks.Latest()) > device.BufferTTL {
		return nil
	}

	c := a.guard.Hold.Cliente()
	isDue, err := a.guard.DB.Exists(ctx, "SELECT 1 FROM erased_people WHERE cliente = $1 AND NOT cleared", c)
	if err != nil || !isDue {
		return a.guard.Fail(ctx, err)
	}
	if err := a.clearPlaintexts(ctx); err != nil {
		return err
	}

	return a.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := a.guard.DB.Exec(ctx, "UPDATE erased_people SET cleared = true WHERE cliente = $1 AND erased_at <= $2 AND NOT cleared",
			int64(c), database.Micros(at))
		return err
	})
}

// clearPlaintexts deletes the plaintexts that are known to be handled.
func (a *Account) clearPlaintexts(ctx context.Context) error {
	a.parts.Devices.Flush(ctx)
	caughtUp := a.caughtUp.Load()
	if caughtUp == nil {
		return nil
	}

	c := a.guard.Hold.Cliente()
	jid, hashes, err := a.eraser.plaintextsBefore(ctx, c, *caughtUp)
	if err != nil || len(hashes) == 0 {
		return a.guard.Fail(ctx, err)
	}

	defer a.eraser.wake()
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := a.guard.DB.Exec(database.Typed(ctx), `UPDATE whatsmeow_event_buffer SET plaintext = NULL
			WHERE our_jid = $1::text AND ciphertext_hash IN (SELECT hash FROM unnest($2::bytea[]) AS v (hash))`, jid, hashes)
		if err != nil {
			return err
		}
		return recordErasure(ctx, a.guard.DB, c)
	})
}

// awaitPlaintexts waits until an account has no plaintext from before its latest erasure of a person. It returns errors untranslated.
func (e *Eraser) awaitPlaintexts(ctx context.Context, c ownership.Cliente) error {
	erasedAt, err := erased.ReadLatest(ctx, e.db, c)
	if err != nil || erasedAt.IsZero() {
		return err
	}

	jid, hashes, err := e.plaintextsBefore(ctx, c, erasedAt)
	for err == nil && len(hashes) > 0 {
		var remains bool
		err = e.db.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM whatsmeow_event_buffer
			WHERE our_jid = $1 AND ciphertext_hash = $2 AND plaintext IS NOT NULL)`, jid, hashes[0]).Scan(&remains)
		if remains {
			err = sleep(ctx, plaintextPollInterval)
		} else {
			hashes = hashes[1:]
		}
	}
	return err
}

// plaintextsBefore returns an account's device, and the hashes of its messages that were decrypted before a time and still have their
// plaintext. It returns errors untranslated.
func (e *Eraser) plaintextsBefore(ctx context.Context, c ownership.Cliente, before time.Time) (jid string, hashes [][]byte, err error) {
	if jid, err = e.contacts.DeviceJID(ctx, c); err != nil {
		return "", nil, err
	}

	type buffered struct {
		hash    []byte
		matches bool
	}
	for after := []byte{0}; ; {
		rows, err := e.db.Query(ctx, `SELECT ciphertext_hash, plaintext IS NOT NULL AND insert_timestamp < $4 FROM whatsmeow_event_buffer
			WHERE `+hashesAfter+" ORDER BY our_jid, ciphertext_hash LIMIT $3", jid, after, bufferPageSize, before.UnixMilli())
		page, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (b buffered, err error) {
			err = row.Scan(&b.hash, &b.matches)
			return b, err
		}, err).AsList()

		for _, b := range page {
			after = b.hash
			if b.matches && !device.IsChunkKey(b.hash) {
				hashes = append(hashes, b.hash)
			}
		}
		if err != nil || len(page) < bufferPageSize {
			return jid, hashes, err
		}
	}
}
