package store

import (
	"strings"
	"testing"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// asRole makes a database role with some settings and returns the store's URL for it.
func asRole(t *testing.T, url string, settings ...string) (*Store, string) {
	t.Helper()
	admin := open(t, url, "admin")
	role := newRoleName()
	statements := []string{"CREATE ROLE " + role + " LOGIN SUPERUSER"}
	for _, s := range settings {
		statements = append(statements, "ALTER ROLE "+role+" SET "+s)
	}
	for _, s := range statements {
		if _, err := admin.DB.Exec(deadline(t), s); err != nil {
			t.Fatal(err)
		}
	}
	return admin, strings.Replace(url, "postgres@", role+"@", 1)
}

// TestFaultF21RoleIsLeftAlone checks that a start sets nothing for the database role, which others use too, and removes
// what release 700ff08 has set for it, but not an operator's own settings.
func TestFaultF21RoleIsLeftAlone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before []string
		after  string
	}{
		"nothing is set": {nil, ""},
		"by release 700ff08": {[]string{"idle_in_transaction_session_timeout = '1500ms'", "tcp_user_timeout = '1500ms'",
			"work_mem = '8MB'"}, "work_mem=8MB"},
		"an operator's own": {[]string{"idle_in_transaction_session_timeout = '1min'", "tcp_user_timeout = '1500ms'"},
			"idle_in_transaction_session_timeout=1min"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			admin, url := asRole(t, newPostgres(t), c.before...)
			s := open(t, url, "n1")
			role := column(t, s, "SELECT current_user::text")[0]
			got := column(t, admin, "SELECT coalesce(array_to_string(rolconfig, ' '), '') FROM pg_roles WHERE rolname = '"+role+"'")[0]
			if got != c.after {
				t.Errorf("the role has %q, want %q", got, c.after)
			}
			if got := column(t, s, "SELECT current_setting('idle_in_transaction_session_timeout')")[0]; got != "1500ms" {
				t.Errorf("the store's own connections have %s", got)
			}
		})
	}
}

// TestFaultF23CommitsAreOnDisk checks that commits wait for the disk, whatever the role's default is.
func TestFaultF23CommitsAreOnDisk(t *testing.T) {
	t.Parallel()
	shared := newPostgres(t)
	for before, want := range map[string]string{"off": "on", "local": "on", "remote_write": "on", "on": "on", "remote_apply": "remote_apply"} {
		_, url := asRole(t, shared, "synchronous_commit = "+before)
		s := open(t, url, "n1")
		polled := ""
		if err := s.DB.Polls.QueryRowContext(deadline(t), "SELECT current_setting('synchronous_commit')").Scan(&polled); err != nil {
			t.Fatal(err)
		}
		if got := column(t, s, "SELECT current_setting('synchronous_commit')")[0]; got != want || polled != want {
			t.Errorf("%s: %s, and %s for polls, want %s", before, got, polled, want)
		}
	}
}

// TestFaultF22OthersAreSeen checks that a store knows which other nodes are connected to its database, and to no other.
func TestFaultF22OthersAreSeen(t *testing.T) {
	t.Parallel()
	onBoth(t, othersAreSeen)
}

func othersAreSeen(t *testing.T, url string) {
	open(t, newPostgres(t), "elsewhere")
	s := open(t, url, "n1")
	other, err := Open(deadline(t), Config{URL: url, Process: ownership.Process{Node: "n2", Incarnation: "of-n2"}, Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := s.DB.Others(deadline(t)); err != nil || len(got) != 1 ||
		got[0] != map[string]string{"postgres": "n2", "sqlite": "another process"}[s.DB.Kind()] {
		t.Errorf("got %q, %v", got, err)
	}
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the server to notice the closed connections", func() bool {
		got, err := s.DB.Others(deadline(t))
		if err != nil {
			t.Fatal(err)
		}
		return len(got) == 0
	})
}
