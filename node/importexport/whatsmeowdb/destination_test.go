package whatsmeowdb

import (
	"errors"
	"path/filepath"
	"testing"

	"session-manager/node/importexport"
)

// An account is stored atomically, and never overwrites an existing one.
func TestPutIsAtomic(t *testing.T) {
	parallel(t)
	home := "sqlite:" + filepath.Join(t.TempDir(), "home")
	c, db := open(t, home)
	fill(t, c, ana)
	_ = db.Close()
	from := openSource(t, home, Options{})
	for name, url := range map[string]string{"sqlite": "sqlite:" + filepath.Join(t.TempDir(), "wa.db"), "postgres": servers.URL(t)} {
		t.Run(name, func(t *testing.T) {
			_, db := open(t, url)
			_ = db.Close()
			d, err := OpenDestination(t.Context(), url)
			if err != nil {
				t.Fatal(err)
			}
			defer d.Close()
			has := func(want bool) {
				t.Helper()
				if exists, err := d.Has(t.Context(), ana); err != nil || exists != want {
					t.Errorf("Has: %v, %v", exists, err)
				}
			}
			has(false)
			died := errors.New("died")
			err = d.Put(t.Context(), ana, func(put func(importexport.Rows) error) error {
				return errors.Join(rowsFrom(t.Context(), from, ana)(put), died)
			})
			if !errors.Is(err, died) {
				t.Errorf("Put: %v", err)
			}
			has(false)
			if err := d.Put(t.Context(), ana, rowsFrom(t.Context(), from, ana)); err != nil {
				t.Fatal(err)
			}
			has(true)
			wantError(t, "a second Put", d.Put(t.Context(), ana, rowsFrom(t.Context(), from, ana)), "; delete it there first")
		})
	}
}
