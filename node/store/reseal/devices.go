package reseal

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/purge"
)

// noAccount is the account whose key seals the rows of a device that belongs to none. Nothing uses such rows, but they may hold valid keys.
const noAccount ownership.Cliente = 0

// deviceAccounts maps the JIDs of devices to the accounts whose keys seal their rows.
type deviceAccounts map[string]ownership.Cliente

// readDeviceAccounts returns the devices of all linked accounts. It reads them at once because clientes has no index on jid.
func readDeviceAccounts(ctx context.Context, db *database.Client) (deviceAccounts, error) {
	rows, err := db.Query(ctx, "SELECT jid, cliente FROM clientes WHERE jid IS NOT NULL")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	devices := make(deviceAccounts)
	for rows.Next() {
		var jid string
		var c ownership.Cliente
		if err := rows.Scan(&jid, &c); err != nil {
			return nil, err
		}
		devices[jid] = c
	}
	return devices, rows.Err()
}

// find returns the account of a device. The device of an unfinished import or export belongs to the account that is being moved. That
// account can't change until the caller's transaction ends.
func (d deviceAccounts) find(ctx context.Context, db *database.Client, jid string) (c ownership.Cliente, err error) {
	if c, ok := d[jid]; ok {
		return c, nil
	}
	if _, err := db.Exec(ctx, "SELECT 1 FROM portings WHERE jid = $1 FOR SHARE", jid); err != nil {
		return 0, err
	}
	err = db.QueryRow(ctx, `SELECT COALESCE((SELECT min(cliente) FROM clientes WHERE jid = $1),
		(SELECT cliente FROM portings WHERE jid = $1 AND stage IN ('copying', 'stored', 'exporting')), $2)`, jid, int64(noAccount)).Scan(&c)
	return c, err
}

// deleteLoggedOutDevices finishes the deletions that nodes would finish later. Those rows can't be converted, because it is no longer known
// whose key has sealed them.
func deleteLoggedOutDevices(ctx context.Context, db *database.Client) error {
	rows, err := db.Query(ctx, "SELECT jid FROM forgotten_devices")
	devices, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
	if err != nil {
		return db.WrapError(err)
	}
	for _, jid := range devices {
		for deleted := int64(database.DeleteBatchSize); deleted == database.DeleteBatchSize; {
			if deleted, err = purge.DeleteDeviceBatch(ctx, db, jid, database.DeleteBatchSize); err != nil {
				return err
			}
		}
	}
	return nil
}
