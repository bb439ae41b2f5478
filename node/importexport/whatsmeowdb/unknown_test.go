package whatsmeowdb

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestAccountsReportUnknownData(t *testing.T) {
	parallel(t)
	for kind, url := range map[string]string{"sqlite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "postgres": servers.URL(t)} {
		t.Run(kind, func(t *testing.T) {
			c, db := open(t, url)
			fill(t, c, ana)
			fill(t, c, beto)
			for _, statement := range []string{
				`CREATE TABLE whatsmeow_labels (id INTEGER, "order" TEXT, owner TEXT REFERENCES whatsmeow_device (jid) ON DELETE CASCADE)`,
				"INSERT INTO whatsmeow_labels VALUES (1, NULL, '" + ana.String() + "')",
				"CREATE TABLE whatsmeow_unused (jid TEXT)",
				"ALTER TABLE whatsmeow_device ADD COLUMN color TEXT",
				"UPDATE whatsmeow_device SET color = 'red' WHERE jid = '" + ana.String() + "'",
			} {
				if _, err := db.Exec(statement); err != nil {
					t.Fatalf("%s: %v", statement, err)
				}
			}
			_ = db.Close()
			accounts, err := openSource(t, url, Options{}).Accounts(t.Context())
			if err != nil || len(accounts) != 2 {
				t.Fatalf("%+v, %v", accounts, err)
			}
			if a := accounts[0]; !slices.Equal(a.UnknownTables, []string{"whatsmeow_labels"}) ||
				!slices.Equal(a.Notes, []string{"the unknown column whatsmeow_device.color is not imported"}) {
				t.Errorf("the account with unknown data: %+v", a)
			}
			if a := accounts[1]; a.UnknownTables != nil || a.Notes != nil {
				t.Errorf("the account without unknown data: %+v", a)
			}
		})
	}
}
