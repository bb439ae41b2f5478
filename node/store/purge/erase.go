package purge

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/outbox"
	"session-manager/node/store/rejected"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
	"session-manager/node/store/settings"
)

// One small transaction makes a logout or a deletion take effect. The data may be large, with a row per message and per
// contact, so it is deleted in batches. A single long write would block all others on SQLite, and exceed its time
// limit.

var (
	//go:embed statements/erase_events.sql
	eraseEventsSQL string
	//go:embed statements/delete_unpaired.sql
	deleteUnpairedSQL string
	//go:embed statements/never_paired.sql
	neverPairedSQL string
)

// Eraser deletes whole accounts, and the data of devices that were logged out.
type Eraser struct {
	db       *database.Client
	contacts *contacts.Directory
	settings *settings.Store
	events   *eventlog.Store
	pruner   *Pruner
	rejected *rejected.Store

	pass   atomic.Pointer[pass] // the pass in progress, or else the next one
	erased chan struct{}        // wakes Run
}

// NewEraser returns an Eraser for db.
func NewEraser(
	db *database.Client, directory *contacts.Directory, set *settings.Store, events *eventlog.Store, pruner *Pruner, sends *rejected.Store,
) *Eraser {
	e := &Eraser{db: db, contacts: directory, settings: set, events: events, pruner: pruner, rejected: sends, erased: make(chan struct{}, 1)}
	e.pass.Store(newPass())
	return e
}

// eraseAccount deletes the rows of account $1 in the tables that may have many.
var eraseAccount = slices.Concat(outbox.EraseStatements, []string{eraseEventsSQL}, schema.Statements(schema.Table.EraseAccountSQL))

var eraseKnownNumbersSQL = database.BatchDelete("known_numbers", "cliente = $1", "cliente, lid")

// eraseBulky deletes the largest data of device $1, which is about to be deleted. If that deletion fails, the device
// still works without this data.
var eraseBulky = []string{
	database.BatchDelete("whatsmeow_message_secrets", "our_jid = $1", "our_jid, chat_jid, sender_jid, message_id"),
	database.BatchDelete("whatsmeow_event_buffer", "our_jid = $1 AND plaintext IS NULL", "our_jid, ciphertext_hash"), // of handled messages
	database.BatchDelete("whatsmeow_retry_buffer", "our_jid = $1", "our_jid, chat_jid, message_id"),
	database.BatchDelete("whatsmeow_contacts", "our_jid = $1", "our_jid, their_jid"),
}

// Erase deletes everything stored for an account except its fence and the last sequence of its log, which continue if
// the account is used again. If the fence doesn't hold token, it deletes nothing and returns ownership.ErrFenced; the
// next owner will do it. A long log is deleted in batches, so a call that runs out of time leaves less for the next
// one. Run removes what is left of its device, and the copies in a SQLite file.
func (e *Eraser) Erase(ctx context.Context, c ownership.Cliente, token ownership.Token) error {
	if err := e.eraseInBatches(ctx, c, token, eraseAccount, int64(c)); err != nil {
		return err
	}
	if err := e.eraseKnownNumbers(ctx, c, token); err != nil {
		return err
	}
	var device sql.NullString
	err := fence.Transact(ctx, e.db, c, token, func(ctx context.Context) error {
		err := e.db.QueryRow(ctx, "SELECT jid FROM clientes WHERE cliente = $1", int64(c)).Scan(&device)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return err
		}
		if err := MarkDeviceDeleted(ctx, e.db, device); err != nil {
			return err
		}
		if err := eventlog.Delete(ctx, e.db, c); err != nil {
			return err
		}
		if err := markMovingDevicesDeleted(ctx, e.db, c); err != nil {
			return err
		}
		if err := seal.DeleteKey(ctx, e.db, c); err != nil {
			return err
		}
		for _, table := range []string{"portings", "outbox", "webhook_cursors", "webhooks", "crashes", "states", "settings", "timers",
			"clientes"} {
			if _, err := e.db.Exec(ctx, "DELETE FROM "+table+" WHERE cliente = $1", int64(c)); err != nil {
				return err
			}
		}
		return recordErasure(ctx, e.db, c)
	})
	if err == nil {
		DeleteDeviceBriefly(ctx, e.db, device)
		e.wake()
	}
	return err
}

// eraseKnownNumbers deletes the account's known numbers, with the pairs that no other account knows.
func (e *Eraser) eraseKnownNumbers(ctx context.Context, c ownership.Cliente, token ownership.Token) error {
	for deleted := int64(contacts.WriteBatchSize); deleted == contacts.WriteBatchSize; {
		err := fence.Transact(ctx, e.db, c, token, func(ctx context.Context) (err error) {
			deleted, err = contacts.ForgetKnown(ctx, e.db, eraseKnownNumbersSQL, int64(c), contacts.WriteBatchSize)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// firstEraseBatch is the size from which batches double. SQLite overwrites what it deletes, so a full batch of very long texts may time
// out. Starting small lets every attempt make progress.
const firstEraseBatch = database.DeleteBatchSize / 16

// eraseInBatches repeats each statement until it deletes no more. key is the statements' $1.
func (e *Eraser) eraseInBatches(ctx context.Context, c ownership.Cliente, token ownership.Token, statements []string, key any) error {
	for _, statement := range statements {
		for limit := int64(firstEraseBatch); ; limit = min(2*limit, database.DeleteBatchSize) {
			var deleted int64
			err := fence.Transact(ctx, e.db, c, token, func(ctx context.Context) (err error) {
				deleted, err = e.eraseBatch(ctx, statement, key, limit)
				return err
			})
			if err != nil {
				return err
			}
			if deleted < limit {
				break
			}
		}
	}
	return nil
}

// eraseBatch runs a statement once, and returns the number of deleted rows. Events expire as in the retention, so that the webhooks for
// all accounts count those that they have missed.
func (e *Eraser) eraseBatch(ctx context.Context, statement string, key any, limit int64) (int64, error) {
	if statement == eraseEventsSQL {
		deleted, err := e.pruner.expireEvents(ctx, statement, key, limit)
		return int64(len(deleted)), err
	}
	return database.RowsAffected(e.db.Exec(ctx, statement, key, limit))
}

// DeleteUnpaired deletes the data of an account that was never paired, if its fence still holds token, that of its
// current or last owner. The fence stays. Without one, a raise to any token would succeed, even by an old owner that
// has been paused.
//
// A concurrent raise may find the row in the table clientes just before it is deleted. That is harmless: owners don't
// rely on the row, and pairing writes it.
func (e *Eraser) DeleteUnpaired(ctx context.Context, c ownership.Cliente, token ownership.Token) error {
	return e.db.WrapError(e.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		n, err := database.RowsAffected(e.db.Exec(ctx, deleteUnpairedSQL, int64(c), token.Generation, token.Revision))
		if err == nil && n > 0 {
			if _, err = e.db.Exec(ctx, "DELETE FROM states WHERE cliente = $1", int64(c)); err == nil {
				err = eventlog.Delete(ctx, e.db, c)
			}
		}
		return err
	}))
}

// Unpaired is an account that was never paired, with the token of its fence.
type Unpaired struct {
	Cliente ownership.Cliente
	Token   ownership.Token
}

// NeverPaired returns up to limit accounts with IDs above after, in order, that are older than age and were never paired.
func (e *Eraser) NeverPaired(ctx context.Context, age time.Duration, after ownership.Cliente, limit int) ([]Unpaired, error) {
	now, err := e.db.Now(ctx)
	if err != nil {
		return nil, err
	}

	rows, err := e.db.Query(ctx, neverPairedSQL, int64(after), database.Micros(now.Add(-age)), limit)
	scan := dbutil.ConvertRowFn[Unpaired](func(row dbutil.Scannable) (u Unpaired, err error) {
		return u, row.Scan(&u.Cliente, &u.Token.Generation, &u.Token.Revision)
	})
	all, err := scan.NewRowIter(rows, err).AsList()
	return all, e.db.WrapError(err)
}
