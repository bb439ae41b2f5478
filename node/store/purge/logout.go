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

// Forget deletes the cliente's device with its keys, and stores the restriction that caused it. The zero Restriction
// means a logout: it only removes the device from the cliente, and ForgetDevices deletes the data later.
//
// Under a restriction, the JID stays in clientes. So the cliente is still started after a failover, and reports its
// restriction. It also keeps a node of release 5496dd9 from pairing the cliente anew: that sees missing credentials
// instead. For this, the device must be deleted in the same transaction as the restriction is stored, so Forget deletes
// the largest data beforehand.
func (a *Account) Forget(ctx context.Context, why account.Restriction) error {
	c := a.guard.Hold.Cliente()
	var jid sql.NullString
	err := a.guard.DB.QueryRow(ctx, "SELECT jid FROM clientes WHERE cliente = $1", int64(c)).Scan(&jid)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return a.guard.Fail(ctx, err)
	}
	if why.Code == 0 {
		return a.logOut(ctx, jid)
	}
	if jid.Valid {
		err := a.eraser.erasePieces(ctx, c, a.guard.Hold.Token(), eraseBulky, jid.String)
		if err != nil && !errors.Is(err, ownership.ErrFenced) { // the transaction below returns ErrFenced too, and ends the ownership
			return err
		}
	}
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		if err := device.Delete(ctx, a.guard.DB, jid.String); err != nil {
			return err
		}
		// If the cliente was never paired, its row may have been deleted since the raise: see Forsake.
		_, err = a.guard.DB.Exec(ctx, `INSERT INTO clientes (cliente, created_at, restriction, restriction_reason, restricted_at)
			VALUES ($1, $2, $3, $4, $5) ON CONFLICT (cliente) DO UPDATE SET restriction = excluded.restriction,
				restriction_reason = excluded.restriction_reason, restricted_at = excluded.restricted_at`,
			int64(c), database.Micros(time.Now()), why.Code, why.Reason, database.Micros(why.Since))
		return err
	})
}

// logOut removes the device from the cliente. Its data is deleted afterwards.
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
