package store

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// TestFaultF5 checks that Postgres's password is read for each connection, from the password file or the passfile, and
// that a refused login is reported as such.
func TestFaultF5(t *testing.T) {
	// Not parallel: it changes the configuration of the shared server.
	at := newPostgres(t)
	admin := open(t, at, "admin")
	ctx := deadline(t)
	do := func(statements ...string) {
		t.Helper()
		for _, s := range statements {
			if _, err := admin.DB.Exec(ctx, s); err != nil {
				t.Fatal(err)
			}
		}
	}
	role := newRoleName()
	hba := column(t, admin, "SHOW hba_file")[0]
	rules, err := os.ReadFile(hba)
	if err != nil {
		t.Fatal(err)
	}
	rule := fmt.Sprintf("host all %s 127.0.0.1/32 scram-sha-256\nlocal all %[1]s scram-sha-256\n", role)
	if err := os.WriteFile(hba, append([]byte(rule), rules...), 0o600); err != nil {
		t.Fatal(err)
	}
	do("SELECT pg_reload_conf()", "CREATE ROLE "+role+" LOGIN SUPERUSER PASSWORD 'first'")
	defer do("SELECT pg_reload_conf()")
	defer func() { _ = os.WriteFile(hba, rules, 0o600) }()
	u, err := url.Parse(at)
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.User(role)
	dir := t.TempDir()
	passfile := func(file string) string {
		v := *u
		q := v.Query()
		q.Set("passfile", file)
		v.RawQuery = q.Encode()
		return v.String()
	}
	for how, c := range map[string]struct {
		url  func(file string) string
		file bool // use --store-password-file
		line string
	}{
		"a file of the password":                  {func(string) string { return u.String() }, true, "PASSWORD\n"},
		"libpq's passfile":                        {passfile, false, "*:*:*:" + role + ":PASSWORD\n"},
		"libpq's passfile, saved by an editor":    {passfile, false, "\uFEFF*:*:*:" + role + ":PASSWORD\r\n"},
		"a file of the password, by the same one": {func(string) string { return u.String() }, true, "\uFEFFPASSWORD\r\n"},
	} {
		do("ALTER ROLE " + role + " PASSWORD 'first'")
		file := filepath.Join(dir, strings.ReplaceAll(how, " ", "-"))
		put := func(password string) {
			t.Helper()
			if err := os.WriteFile(file, []byte(strings.ReplaceAll(c.line, "PASSWORD", password)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		put("first")
		cfg := Config{URL: c.url(file), Process: ownership.Process{Node: "n1", Incarnation: "of-n1"}, Log: quiet}
		if c.file {
			cfg.PasswordFile = file
		}
		s, err := Open(ctx, cfg)
		if err != nil {
			t.Fatalf("%s: %v", how, err)
		}
		cut := "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = '" + role + "'"
		do("ALTER ROLE "+role+" PASSWORD 'second'", cut)
		var refused error
		testwait.Eventually(t, "a rejected login", func() bool { // the old connections close a moment later
			s.Probe.Invalidate()
			refused = s.Probe.Room(ctx)
			return errors.Is(refused, database.ErrLogin)
		})
		if !errors.Is(refused, account.ErrStoreUnavailable) || !strings.Contains(refused.Error(), "--store-password-file") {
			t.Errorf("%s: refused: %v", how, refused)
		}
		put("second")
		s.Probe.Invalidate()
		if err := s.Probe.Room(ctx); err != nil {
			t.Errorf("%s: after the file was changed: %v", how, err)
		}
		if _, err := s.Heartbeats.Poll(ctx); err != nil {
			if _, err = s.Heartbeats.Poll(ctx); err != nil {
				t.Errorf("%s: the reserved connections: %v", how, err)
			}
		}
		_ = s.Close()
	}
}
