package dump

import (
	"context"
	"fmt"
	"slices"

	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store/device"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
)

// Other gateways store their secrets unencrypted, so an import seals rows and an export opens them. Until a device is assigned to an
// account, its rows are sealed for the account in its row in portings.

// sealedColumn is our column in the tables that device.PackedKeys describes.
const sealedColumn = "sealed"

// beginWrite starts a write for an account within the transaction of ctx. A command doesn't follow the store's mode as a node does, so it
// reads the mode first. A change of the mode then waits for the transaction.
func beginWrite(ctx context.Context, keyring *seal.Keyring, c ownership.Cliente) (seal.Write, error) {
	if _, err := keyring.Refresh(ctx); err != nil {
		return seal.Write{}, err
	}
	return keyring.Sealer(c).Begin(ctx)
}

// sealRows returns a copy of rows in the form that w writes, with the column sealed if their table has one.
func sealRows(w seal.Write, rows importexport.Rows) (importexport.Rows, error) {
	table, _ := schema.Find("whatsmeow_" + rows.Table)
	packed, isPacked := device.PackedKeysOf(table.Name)
	stored := importexport.Rows{Table: rows.Table, Columns: rows.Columns}
	if isPacked {
		stored.Columns = append(slices.Clip(rows.Columns), sealedColumn)
	}
	for _, row := range rows.Values {
		row = slices.Clone(row)
		secrets, err := secretsOf(table, rows.Columns, row)
		if err != nil {
			return stored, err
		}
		if isPacked {
			keys, err := packed.Seal(w, secrets...)
			if err != nil {
				return stored, importexport.Rejectf("the source's table %s can't be imported: %v. If the source is an encrypted "+
					"session-manager database, export the account from it first", table.Name, err)
			}
			secrets, row = keys.Columns, append(row, keys.Sealed)
		} else {
			for i, column := range table.Secret {
				secrets[i] = w.Seal(seal.Column(table.Name+"."+column), secrets[i])
			}
		}
		setSecrets(table, rows.Columns, row, secrets)
		stored.Values = append(stored.Values, row)
	}
	return stored, nil
}

// openRows is the reverse of sealRows, but changes the rows in place.
func openRows(ctx context.Context, sealer *seal.Sealer, rows *importexport.Rows) error {
	table, _ := schema.Find("whatsmeow_" + rows.Table)
	packed, isPacked := device.PackedKeysOf(table.Name)
	if isPacked {
		rows.Columns = rows.Columns[:len(rows.Columns)-1]
	}
	for n, row := range rows.Values {
		secrets, err := secretsOf(table, rows.Columns, row)
		if err != nil {
			return err
		}
		if isPacked {
			sealed, _ := row[len(rows.Columns)].([]byte)
			if secrets, err = packed.Open(ctx, sealer, device.StoredKeys{Columns: secrets, Sealed: sealed}); err != nil {
				return err
			}
		} else {
			for i, column := range table.Secret {
				if secrets[i], err = sealer.Open(ctx, seal.Column(table.Name+"."+column), secrets[i]); err != nil {
					return err
				}
			}
		}
		setSecrets(table, rows.Columns, row, secrets)
		rows.Values[n] = row[:len(rows.Columns)]
	}
	return nil
}

// secretsOf returns the values of a row's secret columns, in the order of table.Secret. A value is nil if it is NULL or missing.
func secretsOf(table schema.Table, columns []string, row []any) ([][]byte, error) {
	secrets := make([][]byte, len(table.Secret))
	for i, column := range table.Secret {
		at := slices.Index(columns, column)
		if at < 0 {
			continue
		}
		switch value := row[at].(type) {
		case nil:
		case []byte:
			secrets[i] = append([]byte{}, value...) // SQLite's driver reads an empty value as a nil slice
		case string: // SQLite allows text in a binary column
			secrets[i] = []byte(value)
		default:
			return nil, fmt.Errorf("%s.%s has a value of type %T instead of bytes", table.Name, column, value)
		}
	}
	return secrets, nil
}

// setSecrets replaces the values that secretsOf has returned.
func setSecrets(table schema.Table, columns []string, row []any, secrets [][]byte) {
	for i, column := range table.Secret {
		if at := slices.Index(columns, column); at >= 0 && secrets[i] != nil {
			row[at] = secrets[i]
		}
	}
}

// resealDevice stores the rows of m's device again, because they were sealed for the account former. It runs within a transaction.
func (im *Importer) resealDevice(ctx context.Context, m importexport.Move, former ownership.Cliente) error {
	w, err := beginWrite(ctx, im.keyring, m.Cliente)
	if err != nil {
		return err
	}
	defer w.End()
	if im.keyring.State().Mode == seal.Plain {
		return nil
	}
	var all []importexport.Rows
	collect := func(rows importexport.Rows) error {
		all = append(all, rows)
		return nil
	}
	for _, t := range importexport.Tables {
		if t.Name == importexport.LIDMap {
			continue
		}
		if err := im.readTable(ctx, importexport.Move{Cliente: former, JID: m.JID}, t, collect); err != nil {
			return err
		}
	}
	if err := device.Delete(ctx, im.db, m.JID.String()); err != nil {
		return err
	}
	for _, rows := range all {
		if err := im.insert(ctx, w, rows); err != nil {
			return err
		}
	}
	return nil
}
