package integration_test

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
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// TestPasswordIsReadForEachConnection checks that the store rereads the password file or the passfile for each
// connection, and reports a rejected login as ErrLogin.
func TestPasswordIsReadForEachConnection(t *testing.T) {
	// Not parallel: it changes the configuration of the shared server.
	address := storetest.NewPostgres(t)
	admin := storetest.Open(t, address, "admin")
	ctx := storetest.Context(t)
	do := func(statements ...string) {
		t.Helper()
		for _, s := range statements {
			if _, err := admin.DB.Exec(ctx, s); err != nil {
				t.Fatal(err)
			}
		}
	}
	role := storetest.NewRoleName()
	hba := storetest.Column(t, admin, "SHOW hba_file")[0]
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
	u, err := url.Parse(address)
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
	for name, c := range map[string]struct {
		url  func(file string) string
		file bool // use --store-password-file
		line string
	}{
		"password file":                      {func(string) string { return u.String() }, true, "PASSWORD\n"},
		"libpq's passfile":                   {passfile, false, "*:*:*:" + role + ":PASSWORD\n"},
		"libpq's passfile with BOM and CRLF": {passfile, false, "\uFEFF*:*:*:" + role + ":PASSWORD\r\n"},
		"password file with BOM and CRLF":    {func(string) string { return u.String() }, true, "\uFEFFPASSWORD\r\n"},
	} {
		do("ALTER ROLE " + role + " PASSWORD 'first'")
		file := filepath.Join(dir, strings.ReplaceAll(name, " ", "-"))
		put := func(password string) {
			t.Helper()
			if err := os.WriteFile(file, []byte(strings.ReplaceAll(c.line, "PASSWORD", password)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		put("first")
		cfg := store.Config{URL: c.url(file), Process: ownership.Process{Node: "n1", Incarnation: "of-n1"}, Log: storetest.DiscardLogger}
		if c.file {
			cfg.PasswordFile = file
		}
		s, err := store.Open(ctx, cfg)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		disconnect := "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = '" + role + "'"
		do("ALTER ROLE "+role+" PASSWORD 'second'", disconnect)
		var loginErr error
		testwait.Eventually(t, "a rejected login", func() bool { // the old connections close a moment later
			s.Probe.Invalidate()
			loginErr = s.Probe.CheckSpace(ctx)
			return errors.Is(loginErr, database.ErrLogin)
		})
		if !errors.Is(loginErr, account.ErrStoreUnavailable) || !strings.Contains(loginErr.Error(), "--store-password-file") {
			t.Errorf("%s: got %v, want ErrStoreUnavailable with a hint", name, loginErr)
		}
		put("second")
		s.Probe.Invalidate()
		if err := s.Probe.CheckSpace(ctx); err != nil {
			t.Errorf("%s: after the file was changed: %v", name, err)
		}
		if _, err := s.Heartbeats.Poll(ctx); err != nil {
			if _, err = s.Heartbeats.Poll(ctx); err != nil {
				t.Errorf("%s: the reserved connections: %v", name, err)
			}
		}
		_ = s.Close()
	}
}
