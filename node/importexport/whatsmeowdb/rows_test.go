package whatsmeowdb

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/google/uuid"

	"session-manager/node/importexport"
)

// A row has the same values in SQLite and Postgres, and survives a copy from one to the other.
func TestRowsAreTheSameOnBothDatabases(t *testing.T) {
	parallel(t)
	dir := t.TempDir()
	for _, tc := range []struct{ name, from, to string }{
		{"from SQLite", "sqlite:" + filepath.Join(dir, "a"), servers.URL(t)},
		{"from Postgres", servers.URL(t), "sqlite:" + filepath.Join(dir, "b")},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c, db := open(t, tc.from)
			fillWithPreKeys(t, c, ana, manyPreKeys)
			_ = db.Close()
			from := openSource(t, tc.from, Options{})
			before := rowsOf(t, from, ana)
			for _, table := range importexport.Tables {
				if len(before[table.Name]) == 0 {
					t.Errorf("%s has no row", table.Name)
				}
			}
			_, db = open(t, tc.to)
			_ = db.Close()
			if err := storeIn(t, tc.to, ana, from); err != nil {
				t.Fatal(err)
			}
			to := openSource(t, tc.to, Options{})
			for table, after := range rowsOf(t, to, ana) {
				if !reflect.DeepEqual(before[table], after) {
					t.Errorf("%s:\n%#v\n%#v", table, before[table][0], after[0])
				}
				delete(before, table)
			}
			if len(before) > 0 {
				t.Errorf("%d tables were lost", len(before))
			}
			_ = to.Close()
			c, _ = open(t, tc.to)
			if d, err := c.GetDevice(t.Context(), ana); err != nil || d == nil || d.FacebookUUID == uuid.Nil {
				t.Errorf("whatsmeow finds %+v, %v", d, err)
			}
		})
	}
}
