package database

import "fmt"

// DeleteBatchSize is the number of rows deleted per transaction, which takes some 50 ms.
const DeleteBatchSize = 2000

// BatchDelete returns a statement that deletes up to $2 rows of a table, in order of its primary key. where is a
// condition on $1 that selects the rows.
func BatchDelete(table, where, key string) string {
	return fmt.Sprintf("DELETE FROM %[1]s WHERE (%[3]s) IN (SELECT %[3]s FROM %[1]s WHERE %[2]s ORDER BY %[3]s LIMIT $2)", table, where, key)
}
