package redundancy

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

type replication = database.Replication

// healthy returns the facts of the cluster that the guide builds.
func healthy() Facts {
	return Facts{ReadyNodes: 3, Voters: voters(true, true, true), Hosts: []database.Host{
		primary("a", 2, replication{Standbys: 2, Synchronous: 2, Required: 1}), {Name: "b", Standby: true}, {Name: "c", Standby: true},
	}}
}

func voters(health ...bool) (all []etcd.Voter) {
	for i, healthy := range health {
		all = append(all, etcd.Voter{Name: string(rune('a' + i)), Healthy: healthy})
	}
	return all
}

func primary(name string, timeline int64, r replication) database.Host {
	return database.Host{Name: name, Lineage: ownership.Lineage{Timeline: timeline}, Replication: r}
}

func TestAssess(t *testing.T) {
	hosts := func(all ...database.Host) func(*Facts) { return func(f *Facts) { f.Hosts = all } }
	oneHost := func(r replication) func(*Facts) { return hosts(primary("a", 1, r)) }
	third := func(h database.Host) func(*Facts) { return func(f *Facts) { f.Hosts[2] = h } }
	members := func(health ...bool) func(*Facts) { return func(f *Facts) { f.Voters = voters(health...) } }
	room := func(accounts int, capacities ...int) func(*Facts) {
		return func(f *Facts) {
			f.Accounts = accounts
			f.Capacities = capacities
		}
	}
	dead := database.Host{Name: "c", Err: context.DeadlineExceeded}

	for _, c := range []struct {
		name     string
		change   func(*Facts)
		survives string
		expected bool
		problems []string // a part of each
	}{
		{"healthy", func(*Facts) {}, "true", true, nil},
		{"single node", func(f *Facts) { *f = Facts{Single: true} }, "false", false, []string{"single node", "SQLite"}},
		{"single node with standbys", func(f *Facts) { f.Single = true }, "false", false, []string{"single node"}},
		{"two nodes", func(f *Facts) { f.ReadyNodes = 2 }, "true", true, nil},
		{"one node", func(f *Facts) { f.ReadyNodes = 1 }, "false", true, []string{"two nodes"}},
		{"just enough room", room(300, 500, 100, 200), "true", true, nil},
		{"no room without the largest node", room(301, 500, 100, 200), "false", true, []string{"no room"}},
		{"room of an older node unknown", room(301, 500, 0, 200), "true", true, nil},
		{"spare node missing", func(f *Facts) { f.MissingNodes = []string{"d"} }, "true", true, []string{"Node d"}},

		{"etcd down", members(), "false", true, []string{"etcd is unreachable"}},
		{"two members", members(true, true), "false", true, []string{"three members"}},
		{"one of three members dead", members(true, false, true), "false", true, []string{"member b", "2 of 3"}},
		{"one of four members dead", members(true, false, true, true), "false", true, []string{"member b", "3 of 4"}},
		{"one of five members dead", members(true, false, true, true, true), "true", true, []string{"member b"}},

		{"never a standby", oneHost(replication{}), "false", false, []string{"no standby"}},
		{"only host dead", hosts(dead), "false", false, []string{"c is unreachable", "No Postgres primary"}},
		{"two proxies", hosts(primary("a", 1, replication{}), primary("b", 1, replication{})), "false", false, []string{"no standby"}},
		{"lost standby in the URL", hosts(primary("a", 1, replication{}), dead), "false", true, []string{"c is unreachable", "no standby"}},
		{"lost standby with a slot", oneHost(replication{UnusedSlot: true}), "false", true, []string{"no standby"}},
		{"lost synchronous standby", oneHost(replication{Required: 1}), "false", true, []string{"has 0 and needs 1"}},
		{"one synchronous standby", oneHost(replication{Standbys: 2, Synchronous: 1, Required: 1}), "false", true, []string{"to spare"}},
		{"both standbys required", oneHost(replication{Standbys: 2, Synchronous: 2, Required: 2}), "false", true, []string{"to spare"}},
		{"asynchronous", oneHost(replication{Standbys: 2}), "false", true, []string{"asynchronous: "}},

		{"dead standby still listed", third(dead), "false", true, []string{"c is unreachable"}},
		{"rejected login", third(database.Host{Err: &pgconn.PgError{Message: "no entry"}}), "false", true, []string{"node: no entry"}},
		{"detached standby", third(database.Host{Name: "c", Standby: true, Detached: true}), "false", true, []string{"c isn't following"}},
		{"failover", func(f *Facts) { f.Hosts[0] = dead }, "false", true, []string{"c is unreachable", "No Postgres primary"}},
		{"former primary", hosts(primary("c", 1, replication{}), healthy().Hosts[0]), "false", true,
			[]string{"primaries: Postgres hosts a (timeline 2) and c (timeline 1)"}},
		{"two promoted standbys", third(database.Host{Lineage: ownership.Lineage{Timeline: 2}, Started: "later"}), "false", true,
			[]string{"both accept writes"}},

		{"hidden states", func(f *Facts) { f.Hosts[0].Replication.StatesHidden = true }, "null", true, nil},
		{"hidden states of too few", oneHost(replication{StatesHidden: true, Standbys: 1, Synchronous: 1, Required: 1}), "false", true,
			[]string{"to spare"}},
		{"managed", oneHost(replication{Hidden: true}), "null", true, nil},
		{"managed with one member", func(f *Facts) {
			f.Hosts[0].Replication = replication{Hidden: true}
			f.Voters = voters(true)
		}, "false", false, []string{"three members"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			facts := healthy()
			c.change(&facts)
			r := Assess(facts)

			if survives, _ := json.Marshal(r.Survives); string(survives) != c.survives || r.Expected != c.expected {
				t.Errorf("survives is %s and expected is %v, want %s and %v", survives, r.Expected, c.survives, c.expected)
			}
			contains := func(p Problem, part string) bool { return strings.Contains(p.kind+": "+p.text, part) }
			if !slices.EqualFunc(r.Problems, c.problems, contains) {
				t.Errorf("got the problems %q, want %q", r.Problems, c.problems)
			}
		})
	}
}

func TestOnlyARejectedLoginIsATroubleOfItsOwn(t *testing.T) {
	const wrongPassword, tooManyConnections, startingUp = "28P01", "53300", "57P03"

	for code, want := range map[string]bool{wrongPassword: true, tooManyConnections: false, startingUp: false} {
		report := Assess(Facts{Single: true, Hosts: []database.Host{{Name: "a", Err: &pgconn.PgError{Code: code}}}})
		if (report.LoginRejection != nil) != want {
			t.Errorf("%s: got %v", code, report.LoginRejection)
		}
	}
}
