package purge

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"session-manager/node/store/database"
)

// forgotten selects device $1 if its data must still be deleted. WhatsApp may have given its JID to a new device.
const forgotten = "(SELECT f.jid FROM forgotten_devices f WHERE f.jid = $1 AND NOT EXISTS (SELECT 1 FROM clientes c WHERE c.jid = f.jid))"

// eraseForgotten deletes the large tables of a forgotten device. The small ones go with its row in whatsmeow_device.
var eraseForgotten = []string{
	database.BatchDelete("whatsmeow_message_secrets", "our_jid = "+forgotten, "our_jid, chat_jid, sender_jid, message_id"),
	database.BatchDelete("whatsmeow_event_buffer", "our_jid = "+forgotten, "our_jid, ciphertext_hash"),
	database.BatchDelete("whatsmeow_retry_buffer", "our_jid = "+forgotten, "our_jid, chat_jid, message_id"),
	database.BatchDelete("whatsmeow_contacts", "our_jid = "+forgotten, "our_jid, their_jid"),
	database.BatchDelete("whatsmeow_sessions", "our_jid = "+forgotten, "our_jid, their_id"),
	database.BatchDelete("whatsmeow_identity_keys", "our_jid = "+forgotten, "our_jid, their_id"),
	database.BatchDelete("whatsmeow_sender_keys", "our_jid = "+forgotten, "our_jid, chat_id, sender_id"),
	database.BatchDelete("whatsmeow_privacy_tokens", "our_jid = "+forgotten, "our_jid, their_jid"),
	database.BatchDelete("whatsmeow_app_state_mutation_macs", "jid = "+forgotten, "jid, name, version, index_mac"),
}

// MarkDeviceDeleted records that a device is no longer used. The caller's transaction must also remove the device from its
// cliente.
func MarkDeviceDeleted(ctx context.Context, db *database.Client, device sql.NullString) error {
	if !device.Valid {
		return nil
	}
	_, err := db.Exec(ctx, "INSERT INTO forgotten_devices (jid) VALUES ($1) ON CONFLICT DO NOTHING", device.String)
	return err
}

// DeleteDeviceBriefly deletes the data of a device that was just forgotten, for one second. ForgetDevices deletes the rest.
func DeleteDeviceBriefly(ctx context.Context, db *database.Client, device sql.NullString) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for gone := int64(database.DeleteBatchSize); device.Valid && gone == database.DeleteBatchSize; {
		var err error
		if gone, err = DeleteDeviceBatch(ctx, db, device.String, database.DeleteBatchSize); err != nil {
			return
		}
	}
}

// ForgetDevices deletes at most limit rows of logged-out devices, whatever their age, and returns how many.
func (e *Eraser) ForgetDevices(ctx context.Context, _ time.Duration, limit int) (all int64, err error) {
	for all < int64(limit) {
		var device string
		err := e.db.QueryRow(ctx, "SELECT jid FROM forgotten_devices LIMIT 1").Scan(&device)
		if errors.Is(err, sql.ErrNoRows) {
			return all, nil
		}
		if err != nil {
			return all, e.db.WrapError(err)
		}
		n, err := DeleteDeviceBatch(ctx, e.db, device, limit-int(all))
		all += n
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// DeleteDeviceBatch deletes at most limit rows of a forgotten device in one transaction, and returns how many. If fewer are
// left, it deletes the device too.
func DeleteDeviceBatch(ctx context.Context, db *database.Client, device string, limit int) (all int64, err error) {
	err = db.DoTxn(ctx, nil, func(ctx context.Context) error {
		all = 0
		for _, statement := range eraseForgotten {
			n, err := database.RowsAffected(db.Exec(ctx, statement, device, limit-int(all)))
			if all += n; err != nil || all == int64(limit) {
				return err
			}
		}
		if _, err := db.Exec(ctx, "DELETE FROM whatsmeow_device WHERE jid = "+forgotten, device); err != nil {
			return err
		}
		_, err := db.Exec(ctx, "DELETE FROM forgotten_devices WHERE jid = $1", device)
		return err
	})
	return all, db.WrapError(err)
}
