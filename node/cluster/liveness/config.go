package liveness

import (
	"context"
	"log/slog"
	"net"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// Leases is the part of etcd that the leaser needs.
type Leases interface {
	Grant(ctx context.Context, ttl time.Duration) (id int64, granted time.Duration, err error)
	Renew(ctx context.Context, id int64) (granted time.Duration, err error)
	Revoke(ctx context.Context, id int64) error
	PutMember(ctx context.Context, m etcd.Member) error
	Member(ctx context.Context, name string) (etcd.Member, bool, error)
}

// Gossip is the set of nodes that are alive according to gossip.
type Gossip interface {
	Alive() []gossip.Member
	Changed() <-chan struct{}
}

// Config holds the dependencies of a Leaser.
type Config struct {
	Timing   ownership.Timing
	Schedule tick.Schedule // aligns renewals with other periodic work
	Record   etcd.Member   // this node's record for the others; the leaser sets Lease and State
	PeerCAs  func() string // returns the current value of Record.PeerCAs; may be nil
	Etcd     Leases
	Store    Voucher
	Keeper   *claims.Keeper
	Bind     func(ctx context.Context) (ownership.Identity, error) // applies rule 1; called before each lease
	WasMine  func(incarnation string) bool                         // reports whether an incarnation is an earlier one of this node (rule 14)
	Members  func() []etcd.Member                                  // all nodes according to etcd
	Exit     func()                                                // ends the process if sessions outlive their lease
	Reason   *Reason                                               // why this node isn't ready
	Metrics  *Metrics
	Log      *slog.Logger

	Health    health.Config
	Gossip    Gossip
	Dial      func(ctx context.Context, m etcd.Member) (net.Conn, error) // opens an authenticated connection to another process
	Contacted <-chan struct{}                                            // closed when another node has connected to this process

	LastUnanswered func(address string) time.Time // when a request to a peer address last got no response; may be nil
}

// New returns a Leaser. It has no lease until Run is called.
func New(c Config) *Leaser {
	return &Leaser{
		Config: c, flaps: ownership.NewFlaps(c.Timing), member: c.Record, health: health.NewState(c.Health, time.Now()),
		verify: make(chan struct{}, 1), writing: make(chan struct{}, 1),
	}
}
