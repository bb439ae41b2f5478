package integration_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// Since Postgres 15, a role needs a grant to create tables. The error must name that grant.
func TestMissingCreatePrivilegeIsExplained(t *testing.T) {
	t.Parallel()
	address := storetest.NewPostgres(t)
	admin := storetest.Open(t, address, "admin")
	role := storetest.NewRoleName()
	for _, s := range []string{"CREATE SCHEMA closed", "CREATE ROLE " + role + " LOGIN", "GRANT USAGE ON SCHEMA closed TO " + role} {
		if _, err := admin.DB.Exec(storetest.Context(t), s); err != nil {
			t.Fatal(err)
		}
	}
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.User(role)
	q := u.Query()
	q.Set("search_path", "closed")
	u.RawQuery = q.Encode()
	s, err := store.Open(storetest.Context(t),
		store.Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: storetest.DiscardLogger})
	if err == nil {
		_ = s.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "GRANT CREATE ON SCHEMA") {
		t.Errorf("got %v", err)
	}
}

// If no schema of search_path exists, the error must say how to create one.
func TestMissingSchemaIsExplained(t *testing.T) {
	t.Parallel()
	u, err := url.Parse(storetest.EmptyPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	u.RawQuery += "&search_path=missing"
	s, err := store.Open(storetest.Context(t),
		store.Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: storetest.DiscardLogger})
	if err == nil {
		_ = s.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "CREATE SCHEMA") {
		t.Errorf("got %v", err)
	}
}

// The test overrides current_setting to make the server report version 11.
func TestOldPostgresIsRejected(t *testing.T) {
	t.Parallel()
	address := storetest.NewPostgres(t)
	admin := storetest.Open(t, address, "admin")
	for _, s := range []string{"CREATE SCHEMA former",
		`CREATE FUNCTION former.current_setting(text) RETURNS text LANGUAGE sql AS $$
			SELECT CASE $1 WHEN 'server_version_num' THEN '110022' ELSE pg_catalog.current_setting($1) END $$`} {
		if _, err := admin.DB.Exec(storetest.Context(t), s); err != nil {
			t.Fatal(err)
		}
	}
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	q.Set("search_path", "former,pg_catalog,public")
	u.RawQuery = q.Encode()
	s, err := store.Open(storetest.Context(t),
		store.Config{URL: u.String(), Process: ownership.Process{Node: "n", Incarnation: "i"}, Log: storetest.DiscardLogger})
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, database.ErrMisconfigured) || !strings.Contains(err.Error(), "upgrade it to 12") {
		t.Errorf("got %v", err)
	}
}
