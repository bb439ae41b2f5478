package whatsmeowdb

import (
	"fmt"
	"path/filepath"
	"testing"
)

// A database is rejected while its gateway is running, and accepted as soon as the gateway has exited.
func TestRunningGatewayIsRejectedOnSQLite(t *testing.T) {
	for name, settings := range map[string]string{"WAL": withWAL, "without": withoutWAL} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "wa.db")
			c, db := open(t, "sqlite:"+file+settings)
			fill(t, c, ana)
			_ = db.Close()
			from := openSource(t, "sqlite:"+file, Options{})
			to, err := OpenDestination(t.Context(), "sqlite:"+file)
			if err != nil {
				t.Fatal(err)
			}
			defer to.Close()

			process, kill := holdOpen(t, file, settings)
			want := fmt.Sprintf("%s is open in process %d: stop the other gateway first, without logging out", file, process)
			_, err = Open(t.Context(), "sqlite:"+file, Options{})
			wantError(t, "Open", err, want)
			_, err = OpenDestination(t.Context(), "sqlite:"+file)
			wantError(t, "OpenDestination", err, want)
			wantError(t, "Retire", from.Retire(t.Context(), ana), want)
			wantError(t, "Put", to.Put(t.Context(), ana, noRows), want)
			kill()
			wantError(t, "Retire afterwards", from.Retire(t.Context(), ana), "")
		})
	}
}

// On Postgres, other connections show that the gateway is running.
func TestRunningGatewayIsRejectedOnPostgres(t *testing.T) {
	parallel(t)
	url := servers.URL(t)
	c, db := open(t, url)
	fill(t, c, ana)
	const want = "stop the other gateway first, without logging out"
	_, err := Open(t.Context(), url, Options{})
	wantError(t, "Open", err, want)
	_, err = OpenDestination(t.Context(), url)
	wantError(t, "OpenDestination", err, want)
	_ = db.Close()
	openSource(t, url, Options{})
}
