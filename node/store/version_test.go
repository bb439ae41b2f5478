package store

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Since Postgres 15 a role may not create tables where it was not granted that: the error says how.
func TestRoleWithoutTables(t *testing.T) {
	t.Parallel()
	at := newPostgres(t)
	admin := open(t, at, "admin")
	role := newRoleName()
	for _, s := range []string{"CREATE SCHEMA closed", "CREATE ROLE " + role + " LOGIN", "GRANT USAGE ON SCHEMA closed TO " + role} {
		if _, err := admin.DB.Exec(deadline(t), s); err != nil {
			t.Fatal(err)
		}
	}
	u, err := url.Parse(at)
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.User(role)
	q := u.Query()
	q.Set("search_path", "closed")
	u.RawQuery = q.Encode()
	s, err := Open(deadline(t), Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: quiet})
	if err == nil {
		_ = s.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "GRANT CREATE ON SCHEMA") {
		t.Errorf("got %v", err)
	}
}

// Where no schema of search_path exists, the error says so and what to do.
func TestNoSchema(t *testing.T) {
	t.Parallel()
	u, err := url.Parse(databases.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	u.RawQuery += "&search_path=missing"
	s, err := Open(deadline(t), Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: quiet})
	if err == nil {
		_ = s.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "CREATE SCHEMA") {
		t.Errorf("got %v", err)
	}
}

// A store doesn't open a Postgres that is too old. This one is told to say that it is.
func TestOldPostgresIsNotOpened(t *testing.T) {
	t.Parallel()
	at := newPostgres(t)
	admin := open(t, at, "admin")
	for _, s := range []string{"CREATE SCHEMA former",
		`CREATE FUNCTION former.current_setting(text) RETURNS text LANGUAGE sql AS $$
			SELECT CASE $1 WHEN 'server_version_num' THEN '110022' ELSE pg_catalog.current_setting($1) END $$`} {
		if _, err := admin.DB.Exec(deadline(t), s); err != nil {
			t.Fatal(err)
		}
	}
	u, err := url.Parse(at)
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	q.Set("search_path", "former,pg_catalog,public")
	u.RawQuery = q.Encode()
	s, err := Open(deadline(t), Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: quiet})
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, database.ErrMisconfigured) || !strings.Contains(err.Error(), "upgrade it to 12") {
		t.Errorf("got %v", err)
	}
}
