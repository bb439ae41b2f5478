package purge

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

// MarkDeviceDeleted records that a device is no longer used. The caller's transaction must also remove the device from its
// account.
func MarkDeviceDeleted(ctx context.Context, db *database.Client, device sql.NullString) error {
	if !device.Valid {
		return nil
	}
	_, err := db.Exec(ctx, "INSERT INTO forgotten_devices (jid) VALUES ($1) ON CONFLICT DO NOTHING", device.String)
	return err
}

// markMovingDevicesDeleted marks the devices of an account's unfinished imports and exports, which aren't assigned to the account. The
// caller's transaction must also delete the account's rows in portings.
func markMovingDevicesDeleted(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	_, err := db.Exec(ctx, `INSERT INTO forgotten_devices (jid) SELECT jid FROM portings
		WHERE cliente = $1 AND stage IN ('copying', 'stored', 'exporting') ON CONFLICT DO NOTHING`, int64(c))
	return err
}

// DeleteDeviceBriefly spends up to one second deleting the data of a device that was just marked as deleted.
// Eraser.PruneDevices deletes the rest.
func DeleteDeviceBriefly(ctx context.Context, db *database.Client, device sql.NullString) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for deleted := int64(database.DeleteBatchSize); device.Valid && deleted == database.DeleteBatchSize; {
		var err error
		if deleted, err = DeleteDeviceBatch(ctx, db, device.String, database.DeleteBatchSize); err != nil {
			return
		}
	}
}

// PruneDevices deletes at most limit rows of logged-out devices, whatever their age, and returns how many.
func (e *Eraser) PruneDevices(ctx context.Context, _ time.Duration, limit int) (total int64, err error) {
	for total < int64(limit) {
		var device string
		err := e.db.QueryRow(ctx, "SELECT jid FROM forgotten_devices LIMIT 1").Scan(&device)
		if errors.Is(err, sql.ErrNoRows) {
			return total, nil
		}
		if err != nil {
			return total, e.db.WrapError(err)
		}
		n, err := DeleteDeviceBatch(ctx, e.db, device, limit-int(total))
		total += n
		if err != nil {
			return total, err
		}
	}
	return total, nil
}

// DeleteDeviceBatch deletes at most limit rows of a device that is marked as deleted, in one transaction, and returns
// how many. If fewer are left, it deletes the device too.
func DeleteDeviceBatch(ctx context.Context, db *database.Client, device string, limit int) (total int64, err error) {
	err = db.DoTxn(ctx, nil, func(ctx context.Context) error {
		total = 0
		for _, statement := range schema.Statements(schema.Table.EraseDeviceSQL) {
			n, err := database.RowsAffected(db.Exec(ctx, statement, device, limit-int(total)))
			if total += n; err != nil || total == int64(limit) {
				return err
			}
		}
		if _, err := db.Exec(ctx, "DELETE FROM whatsmeow_device WHERE jid = "+schema.DeletedDevice, device); err != nil {
			return err
		}
		_, err := db.Exec(ctx, "DELETE FROM forgotten_devices WHERE jid = $1", device)
		return err
	})
	return total, db.WrapError(err)
}
