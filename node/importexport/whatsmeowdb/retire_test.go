package whatsmeowdb

import (
	"path/filepath"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// beto is another account of the same gateway.
var beto = types.NewADJID("5491100000052", 0, 2)

// Retire removes all rows of one account and leaves the others intact.
func TestRetire(t *testing.T) {
	parallel(t)
	for name, url := range map[string]string{"sqlite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "postgres": servers.URL(t)} {
		t.Run(name, func(t *testing.T) {
			c, db := open(t, url)
			fill(t, c, ana)
			fill(t, c, beto)
			_ = db.Close()
			from := openSource(t, url, Options{})
			rowsOf(t, from, ana)
			for range 2 {
				if err := from.Retire(t.Context(), ana); err != nil {
					t.Fatal(err)
				}
			}
			_ = from.Close()
			from = openSource(t, url, Options{})
			accounts, err := from.Accounts(t.Context())
			if err != nil || len(accounts) != 1 || accounts[0].JID != beto || accounts[0].Name != "Ana "+beto.User {
				t.Errorf("the gateway has %+v, %v", accounts, err)
			}
			if rows := rowsOf(t, from, beto); len(rows["sessions"]) != 1 || len(rows["privacy_tokens"]) != 1 {
				t.Errorf("the other account has %v", rows)
			}
			_ = from.Close()
			c, db = open(t, url)
			if devices, err := c.GetAllDevices(t.Context()); err != nil || len(devices) != 1 {
				t.Errorf("the gateway finds %d devices, %v", len(devices), err)
			}
			for _, table := range importexport.Tables {
				var left int
				if table.Owner == "" {
					continue
				}
				err := db.QueryRow("SELECT count(*) FROM whatsmeow_"+table.Name+" WHERE "+table.Owner+" = $1", ana.String()).Scan(&left)
				if err != nil || left > 0 {
					t.Errorf("%s has %d rows, %v", table.Name, left, err)
				}
			}
		})
	}
}

// If the gateway has run since the account was read, its keys are newer and must be kept.
func TestRetireKeepsNewerKeys(t *testing.T) {
	parallel(t)
	for name, url := range map[string]string{"sqlite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "postgres": servers.URL(t)} {
		t.Run(name, func(t *testing.T) {
			c, db := open(t, url)
			fill(t, c, ana)
			_ = db.Close()
			from := openSource(t, url, Options{})
			rowsOf(t, from, ana)
			c, db = open(t, url)
			d, err := c.GetDevice(t.Context(), ana)
			if err != nil {
				t.Fatal(err)
			}
			if err := d.Sessions.PutSession(t.Context(), "5491100000002:0", []byte("stepped")); err != nil {
				t.Fatal(err)
			}
			_ = db.Close()
			wantError(t, "Retire", from.Retire(t.Context(), ana),
				"the other gateway has run since the account was read; stop it and run this command again")
			_ = from.Close()
			if rows := rowsOf(t, openSource(t, url, Options{}), ana); string(rows["sessions"][0][2].([]byte)) != "stepped" {
				t.Errorf("the gateway has %v", rows["sessions"])
			}
		})
	}
}
