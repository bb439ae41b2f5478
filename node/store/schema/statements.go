package schema

import (
	"cmp"
	"fmt"
	"slices"

	"session-manager/node/store/database"
)

// Statements calls one of the methods below for every table, and returns the statements that aren't empty. Their order is the reverse of
// Tables, so that a batch doesn't cascade to an unlimited number of rows.
func Statements(of func(Table) string) (statements []string) {
	for _, table := range slices.Backward(Tables) {
		if statement := of(table); statement != "" {
			statements = append(statements, statement)
		}
	}
	return statements
}

// ownRows returns the condition that selects the rows of account or device $1.
func (t Table) ownRows() string {
	return cmp.Or(t.Rows, cmp.Or(t.Account, t.Device)+" = $1")
}

// EraseAccountSQL deletes up to $2 rows of account $1.
func (t Table) EraseAccountSQL() string {
	if t.Account == "" && t.Rows == "" || t.Kept != "" || t.ErasedBy != "" {
		return ""
	}
	return database.BatchDelete(t.Name, t.ownRows(), t.Key)
}

// DeletedDevice selects device $1 if its data must still be deleted. WhatsApp may have given its JID to a new device.
const DeletedDevice = "(SELECT f.jid FROM forgotten_devices f WHERE f.jid = $1 " +
	"AND NOT EXISTS (SELECT 1 FROM clientes c WHERE c.jid = f.jid))"

// EraseDeviceSQL deletes up to $2 rows of DeletedDevice.
func (t Table) EraseDeviceSQL() string {
	if t.Device == "" || t.ErasedBy != "" {
		return ""
	}
	return database.BatchDelete(t.Name, t.Device+" = "+DeletedDevice, t.Key)
}

// PersonRows returns the condition that selects the rows of account or device $1 that are erased with a person, or "" if the table declares
// none. Fate.Where describes the other parameters.
func (t Table) PersonRows() string {
	if t.Person.Where == "" {
		return ""
	}
	return t.ownRows() + " AND (" + t.Person.Where + ")"
}

// ErasePersonSQL deletes or changes up to $4 of PersonRows.
func (t Table) ErasePersonSQL() string {
	switch {
	case t.PersonRows() == "":
		return ""
	case t.Person.Set != "":
		return fmt.Sprintf("UPDATE %[1]s SET %[4]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[1]s WHERE %[3]s LIMIT $4)",
			t.Name, t.Key, t.PersonRows(), t.Person.Set)
	default:
		return t.batchDelete(t.PersonRows(), t.Key, "$4")
	}
}

// RelinkSQL deletes all rows of account $1, if the table's Number is fate.
func (t Table) RelinkSQL(fate Fate) string {
	if t.Number != fate {
		return ""
	}
	return "DELETE FROM " + t.Name + " WHERE " + t.ownRows()
}

// PruneSQL deletes up to $2 rows whose time is before $1, the oldest first.
func (t Table) PruneSQL() string {
	if t.Expiry.Column == "" {
		return ""
	}

	expired := t.Expiry.Column + " < $1::bigint"
	if t.Expiry.Where != "" {
		expired += " AND (" + t.Expiry.Where + ")"
	}

	// The condition is checked twice, because a write may renew the row in between.
	return t.batchDelete(expired, t.Expiry.Column, "$2") + " AND " + expired
}

func (t Table) batchDelete(where, order, limit string) string {
	return fmt.Sprintf("DELETE FROM %[1]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[1]s WHERE %[3]s ORDER BY %[4]s LIMIT %[5]s)",
		t.Name, t.Key, where, order, limit)
}
