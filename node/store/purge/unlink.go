package purge

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
)

// Unlink deletes the account's device with its keys, and stores the restriction that caused it. The zero Restriction
// means a logout: that only removes the device from the account, and Eraser.PruneDevices deletes the data later.
//
// Under a restriction, the JID stays in the table clientes. So the account is still started after a failover, and
// reports its restriction. The device is deleted in the transaction that stores the restriction, so Unlink deletes the
// largest data beforehand.
func (a *Account) Unlink(ctx context.Context, restriction account.Restriction) error {
	c := a.guard.Hold.Cliente()
	var jid sql.NullString
	err := a.guard.DB.QueryRow(ctx, "SELECT jid FROM clientes WHERE cliente = $1", int64(c)).Scan(&jid)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return a.guard.Fail(ctx, err)
	}
	if restriction.Code == 0 {
		return a.logOut(ctx, jid)
	}
	if jid.Valid {
		err := a.eraser.eraseInBatches(ctx, c, a.guard.Hold.Token(), eraseBulky, jid.String)
		if err != nil && !errors.Is(err, ownership.ErrFenced) { // the transaction below returns ErrFenced too, and ends the ownership
			return err
		}
	}
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		if err := device.Delete(ctx, a.guard.DB, jid.String); err != nil {
			return err
		}
		// If the account was never paired, its row may have been deleted since the raise: see Eraser.DeleteUnpaired.
		_, err = a.guard.DB.Exec(ctx, `INSERT INTO clientes (cliente, created_at, restriction, restriction_reason, restricted_at)
			VALUES ($1, $2, $3, $4, $5) ON CONFLICT (cliente) DO UPDATE SET restriction = excluded.restriction,
				restriction_reason = excluded.restriction_reason, restricted_at = excluded.restricted_at`,
			int64(c), database.Micros(time.Now()), restriction.Code, restriction.Reason, database.Micros(restriction.Since))
		return err
	})
}

// logOut removes the device from the account. Its data is deleted afterwards.
func (a *Account) logOut(ctx context.Context, jid sql.NullString) error {
	err := a.guard.Transact(ctx, func(ctx context.Context) error {
		if err := MarkDeviceDeleted(ctx, a.guard.DB, jid); err != nil {
			return err
		}
		_, err := a.guard.DB.Exec(ctx, `UPDATE clientes SET jid = NULL, restriction = 0, restriction_reason = '', restricted_at = 0
			WHERE cliente = $1`, int64(a.guard.Hold.Cliente()))
		return err
	})
	if err == nil {
		DeleteDeviceBriefly(ctx, a.guard.DB, jid)
	}
	return err
}
