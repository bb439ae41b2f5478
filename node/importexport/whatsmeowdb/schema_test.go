package whatsmeowdb

import (
	"context"
	"path/filepath"
	"reflect"
	"testing"
)

// schemas holds statements that turn our schema into that of another release.
var schemas = map[string][]string{
	"older": {
		"DROP INDEX idx_whatsmeow_privacy_tokens_our_jid_timestamp",
		"ALTER TABLE whatsmeow_privacy_tokens DROP COLUMN sender_timestamp",
		"ALTER TABLE whatsmeow_device DROP COLUMN lid_migration_ts",
		"ALTER TABLE whatsmeow_device DROP COLUMN companion_meta_nonce",
		"ALTER TABLE whatsmeow_contacts DROP COLUMN redacted_phone",
		"DROP TABLE whatsmeow_event_buffer",
		"DROP TABLE whatsmeow_retry_buffer",
		"DROP TABLE whatsmeow_nct_salt",
		"UPDATE whatsmeow_version SET version = 8",
	},
	"newer": {
		"ALTER TABLE whatsmeow_device ADD COLUMN novelty TEXT NOT NULL DEFAULT 'new'",
		"CREATE TABLE whatsmeow_novelties (jid TEXT)",
		"UPDATE whatsmeow_version SET version = 1000",
	},
}

// A gateway may be older or newer than this release. Imports and exports work and leave its schema unchanged.
func TestOlderAndNewerSchemas(t *testing.T) {
	parallel(t)
	for name, changes := range schemas {
		for kind, url := range map[string]string{"sqlite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "postgres": servers.URL(t)} {
			t.Run(name+" "+kind, func(t *testing.T) {
				home := "sqlite:" + filepath.Join(t.TempDir(), "home")
				c, db := open(t, home)
				fill(t, c, beto)
				_ = db.Close()
				ours := openSource(t, home, Options{})

				c, db = open(t, url)
				fill(t, c, ana)
				for _, change := range changes {
					if _, err := db.Exec(change); err != nil {
						t.Fatalf("%s: %v", change, err)
					}
				}
				_ = db.Close()
				before := columnsAt(t, url)
				from := openSource(t, url, Options{})
				if rows := rowsOf(t, from, ana); len(rows["sessions"]) != 1 || len(rows["device"][0]) != 19 {
					t.Errorf("got device rows %v", rows["device"])
				}
				if err := from.Retire(t.Context(), ana); err != nil {
					t.Error(err)
				}
				_ = from.Close()
				if err := storeIn(t, url, beto, ours); err != nil {
					t.Fatal(err)
				}
				if after := columnsAt(t, url); !reflect.DeepEqual(before, after) {
					t.Errorf("the schema changed from %v to %v", before, after)
				}
				c, _ = open(t, url) // upgrades the schema, like the gateway's next release
				if d, err := c.GetDevice(t.Context(), beto); err != nil || d == nil {
					t.Errorf("whatsmeow finds %v, %v", d, err)
				}
			})
		}
	}
}

// columnsAt returns the columns of all tables that a database has, and the version of its schema.
func columnsAt(t *testing.T, url string) (columns map[string][]string) {
	t.Helper()
	d, err := OpenDestination(t.Context(), url)
	if err == nil {
		err = d.(*destination).withTx(t.Context(), func(ctx context.Context, has tables) error {
			var version string
			err := has.db.QueryRow(ctx, "SELECT CAST(version AS TEXT) FROM whatsmeow_version").Scan(&version)
			columns = has.columns
			columns[""] = []string{version}
			return err
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return columns
}

// Before schema version 5, JIDs contained ".0". Retire must use the JID as it is stored.
func TestRetireWithLegacyJID(t *testing.T) {
	parallel(t)
	url := "sqlite:" + filepath.Join(t.TempDir(), "wa.db")
	c, db := open(t, url)
	fill(t, c, ana)
	for _, change := range append(schemas["older"],
		"ALTER TABLE whatsmeow_device DROP COLUMN lid",
		"ALTER TABLE whatsmeow_device DROP COLUMN facebook_uuid",
		"DROP TABLE whatsmeow_lid_map",
		"UPDATE whatsmeow_device SET jid = replace(jid, ':', '.0:')",
		"UPDATE whatsmeow_version SET version = 4, compat = NULL",
	) {
		if _, err := db.Exec(change); err != nil {
			t.Fatalf("%s: %v", change, err)
		}
	}
	_ = db.Close()
	from := openSource(t, url, Options{})
	if rows := rowsOf(t, from, ana); len(rows["sessions"]) != 1 {
		t.Errorf("got rows %v", rows)
	}
	if err := from.Retire(t.Context(), ana); err != nil {
		t.Fatal(err)
	}
	if accounts, err := openSource(t, url, Options{}).Accounts(t.Context()); err != nil || len(accounts) > 0 {
		t.Errorf("accounts after Retire: %+v, %v", accounts, err)
	}
}
