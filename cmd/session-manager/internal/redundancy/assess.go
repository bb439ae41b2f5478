// Package redundancy reports whether a cluster would survive the loss of any one machine. Assess decides that without I/O, and a Monitor
// keeps the result current.
//
// The verdict assumes that no machine runs two nodes, two etcd members or two Postgres servers, and that something promotes a standby.
package redundancy

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/node/cluster/etcd"
	"session-manager/node/store/database"
)

// Facts is what one node can see of its cluster.
type Facts struct {
	Single       bool // the node runs without etcd, so only Hosts applies
	ReadyNodes   int  // nodes that accept accounts
	MissingNodes []string
	Accounts     int             // accounts that have an owner
	Capacities   []int           // how many accounts each serving node can hold; 0 if unknown
	Voters       []etcd.Voter    // empty if etcd is unavailable
	Hosts        []database.Host // empty for SQLite

	EtcdRejection error // why etcd rejects writes, or nil
}

// Report is the verdict on a cluster, and the field "redundancy" of /cluster.
type Report struct {
	Survives *bool     `json:"survives_machine_loss"` // nil if unknown
	Problems []Problem `json:"problems"`

	// Expected means that the cluster is set up to be redundant, so that its problems deserve an alert. It follows from configuration,
	// which outlasts both a standby and the restart of a node.
	Expected bool `json:"expected"`

	// These deserve an alert in any cluster. Accounts still run on the leases and connections that they have, but none could start again.
	EtcdRejection  error `json:"-"`
	LoginRejection error `json:"-"`
}

// Unknown returns the report of a node that hasn't checked its cluster yet.
func Unknown() Report { return Report{Problems: []Problem{}} }

// Problem is something that reduces a cluster's redundancy.
type Problem struct {
	kind string
	text string
}

// MarshalText returns the problem as a sentence.
func (p Problem) MarshalText() ([]byte, error) { return []byte(p.text), nil }

// These are the kinds of problems, which label a metric.
const (
	kindNodes        = "nodes"
	kindEtcd         = "etcd"
	kindDatabase     = "database"
	kindAsynchronous = "asynchronous"
	kindPrimaries    = "primaries"
)

// minVoters is the size of the smallest etcd that can lose a member.
const minVoters = 3

// Assess returns the verdict on a cluster.
func Assess(f Facts) Report {
	r := Report{Survives: new(true), Problems: []Problem{}, EtcdRejection: f.EtcdRejection}
	if f.Single {
		r.fail(kindNodes, "This is a single node.")
	} else {
		r.checkNodes(f.ReadyNodes, f.MissingNodes)
		r.checkRoom(f.Accounts, f.Capacities)
		r.checkEtcd(f.Voters)
	}
	if f.EtcdRejection != nil {
		r.fail(kindEtcd, "etcd rejects writes.")
	}

	primary := newestPrimary(f.Hosts)
	r.checkHosts(f.Hosts, primary)
	switch {
	case len(f.Hosts) == 0:
		r.fail(kindDatabase, "The database is a SQLite file on one machine.")
	case primary.Name == "":
		r.fail(kindDatabase, "No Postgres primary is reachable.")
	case !primary.Replication.Hidden:
		r.checkReplication(primary.Replication)
	}

	if *r.Survives && (primary.Replication.Hidden || primary.Replication.StatesHidden) {
		r.Survives = nil
	}
	r.Expected = !f.Single && expectsStandby(f, primary)
	return r
}

// note adds a problem that a large enough cluster can afford.
func (r *Report) note(kind, format string, args ...any) {
	r.Problems = append(r.Problems, Problem{kind, fmt.Sprintf(format, args...)})
}

// fail adds a problem that decides the verdict.
func (r *Report) fail(kind, format string, args ...any) {
	r.note(kind, format, args...)
	r.Survives = new(false)
}

func (r *Report) checkNodes(ready int, missing []string) {
	for _, name := range missing {
		r.note(kindNodes, "Node %s is missing.", name)
	}
	if ready < 2 {
		r.fail(kindNodes, "Fewer than two nodes accept accounts.")
	}
}

// checkRoom checks that all accounts fit without the largest node. The text has no figures, because each new text is logged.
func (r *Report) checkRoom(accounts int, capacities []int) {
	if len(capacities) < 2 || slices.Contains(capacities, 0) {
		return
	}

	room := -slices.Max(capacities)
	for _, capacity := range capacities {
		room += capacity
	}

	if room < accounts {
		r.fail(kindNodes, "The remaining nodes would have no room for all accounts.")
	}
}

func (r *Report) checkEtcd(voters []etcd.Voter) {
	healthy := 0
	for _, v := range voters {
		if v.Healthy {
			healthy++
		} else {
			r.note(kindEtcd, "etcd member %s is unreachable.", v.Name)
		}
	}

	switch majority := len(voters)/2 + 1; {
	case healthy == 0:
		r.fail(kindEtcd, "etcd is unreachable or has lost its majority.")
	case len(voters) < minVoters:
		r.fail(kindEtcd, "etcd has fewer than three members.")
	case healthy <= majority:
		r.fail(kindEtcd, "etcd has no member to spare: %d of %d are healthy.", healthy, len(voters))
	}
}

// newestPrimary returns the primary with the latest timeline, or the zero Host.
func newestPrimary(hosts []database.Host) database.Host {
	primaries := slices.DeleteFunc(slices.Clone(hosts), func(h database.Host) bool { return !h.IsPrimary() })
	if len(primaries) == 0 {
		return database.Host{}
	}
	return slices.MaxFunc(primaries, func(a, b database.Host) int { return cmp.Compare(a.Lineage.Timeline, b.Lineage.Timeline) })
}

// checkHosts lets any failed host decide the verdict, because a primary keeps listing a dead standby until wal_sender_timeout.
func (r *Report) checkHosts(hosts []database.Host, primary database.Host) {
	for _, h := range hosts {
		if primary.Name == "" && database.IsLoginError(h.Err) {
			r.LoginRejection = database.Explain(h.Err)
		}

		switch rejection, rejected := errors.AsType[*pgconn.PgError](h.Err); {
		case rejected:
			r.fail(kindDatabase, "Postgres host %s rejects this node: %s.", h.Name, rejection.Message)
		case h.Err != nil:
			r.fail(kindDatabase, "Postgres host %s is unreachable.", h.Name)
		case h.Detached && !primary.Replication.Hidden:
			r.fail(kindDatabase, "Postgres standby %s isn't following a primary.", h.Name)
		case h.IsPrimary() && !h.IsSamePrimary(primary):
			r.fail(kindPrimaries, "Postgres hosts %s (timeline %d) and %s (timeline %d) both accept writes.",
				primary.Name, primary.Lineage.Timeline, h.Name, h.Lineage.Timeline)
		}
	}
}

func (r *Report) checkReplication(p database.Replication) {
	switch {
	case p.Synchronous < p.Required:
		r.fail(kindDatabase, "Postgres has too few synchronous standbys to commit: it has %d and needs %d.", p.Synchronous, p.Required)
	case p.Standbys == 0:
		r.fail(kindDatabase, "Postgres has no standby.")
	case p.Required == 0:
		r.fail(kindAsynchronous, "Postgres replicates asynchronously, so a failover can lose messages and encryption keys.")
	case p.Synchronous == p.Required:
		r.fail(kindDatabase, "Postgres has no synchronous standby to spare: it has %d and needs %d.", p.Synchronous, p.Required)
	}
}

// expectsStandby reports whether the database has a standby, or is configured for one. If it hides that, the size of etcd shows what the
// operator intends.
func expectsStandby(f Facts, primary database.Host) bool {
	p := primary.Replication
	if p.Hidden {
		return len(f.Voters) >= minVoters
	}

	listsAnother := len(f.Hosts) > 1 && slices.ContainsFunc(f.Hosts, func(h database.Host) bool { return !h.IsSamePrimary(primary) })
	return listsAnother || p.Standbys > 0 || p.Required > 0 || p.UnusedSlot
}
