package large

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
	"session-manager/node/store/migrations"
	"session-manager/ring/gossip"
	"session-manager/router/peer"
)

// fakeLeaseTTL outlasts any run, so the leases of fake nodes need no renewals.
const fakeLeaseTTL = 24 * time.Hour

// fakeNode is what a real node sees of a healthy peer: its key in etcd, its membership in gossip (rule 8), and a peer port that holds
// keep-alive connections (rule 9). It runs no sessions and serves no requests.
type fakeNode struct {
	etcd.Member
	ownerRecord  string // the value of its ownership keys
	gossip       *gossip.Gossip
	port         *peer.Server
	auth         *peer.Authenticator
	serving      sync.WaitGroup
	stopGreeting func()
}

// startFakeNode adds a fake node to a cluster whose nodes have agreed on a secret through etcd. The caller closes it.
func startFakeNode(ctx context.Context, kv *clientv3.Client, name string, seeds []string) (*fakeNode, error) {
	secret, err := readSecret(ctx, kv)
	if err != nil {
		return nil, err
	}
	lease, err := kv.Grant(ctx, int64(fakeLeaseTTL.Seconds()))
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	n := &fakeNode{stopGreeting: func() {}}
	n.gossip, err = gossip.Start(gossip.Config{Name: name, Bind: "127.0.0.1:0", Seeds: func() []string { return seeds },
		Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	address := listener.Addr().String()
	n.Member = etcd.Member{
		Name: name, Incarnation: ulid.Make().String(), Address: address, Public: address, Gossip: n.gossip.Addr(), Lease: int64(lease.ID),
		State: etcd.StateReady, Wire: peer.Wire, Version: migrations.Version, PeerTLS: etcd.PeerTLSNone,
		Health: etcd.Health{Lacks: etcd.LacksNothing},
	}
	n.ownerRecord = fmt.Sprintf(`{"node":%q,"incarnation":%q}`, name, n.Incarnation)
	n.auth = &peer.Authenticator{Node: name, Address: address}
	n.auth.SetSecrets(peer.Secrets{Keys: [][]byte{secret}, Generated: true})
	n.port = peer.NewServer(peer.ServerConfig{Auth: n.auth, Incarnation: n.Incarnation})
	n.serving.Go(func() { _ = n.port.Serve(peer.Listen(listener, n.auth, nil)) }) // returns after close

	record, err := json.Marshal(n.Member)
	if err == nil {
		_, err = kv.Put(ctx, etcd.DefaultPrefix+"nodes/"+name, string(record), clientv3.WithLease(lease.ID))
	}
	if err != nil {
		n.close()
		return nil, err
	}
	return n, nil
}

// greet connects to each new process of the named node, which takes no accounts until a peer has reached it (rule 8).
func (n *fakeNode) greet(kv *clientv3.Client, name string) {
	ctx, cancel := context.WithCancel(context.Background())
	n.stopGreeting = cancel
	changes := kv.Watch(ctx, etcd.DefaultPrefix+"nodes/"+name)

	n.serving.Go(func() {
		for change := range changes {
			for _, event := range change.Events {
				var m etcd.Member
				if json.Unmarshal(event.Kv.Value, &m) == nil && m.IsJoining {
					n.connect(ctx, m)
				}
			}
		}
	})
}

// connect opens and closes a keep-alive connection. After a failure, the other node doesn't become ready, and its log has the reason.
func (n *fakeNode) connect(ctx context.Context, m etcd.Member) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	conn, err := peer.Watcher{Auth: n.auth}.Open(ctx, peer.Node{Name: m.Name, Address: m.Address}, m.Incarnation)
	if err == nil {
		_ = conn.Close()
	}
}

func readSecret(ctx context.Context, kv *clientv3.Client) ([]byte, error) {
	r, err := kv.Get(ctx, etcd.DefaultPrefix+"secret/agreed")
	if err != nil {
		return nil, err
	}
	if len(r.Kvs) == 0 {
		return nil, errors.New("etcd has no cluster secret")
	}
	return hex.DecodeString(string(r.Kvs[0].Value))
}

const ownersPrefix = etcd.DefaultPrefix + "owners/"

// own returns the operation that makes the node an account's owner.
func (n *fakeNode) own(c ownership.Cliente) clientv3.Op {
	return clientv3.OpPut(ownersPrefix+c.String(), n.ownerRecord, clientv3.WithLease(clientv3.LeaseID(n.Lease)))
}

func (n *fakeNode) close() {
	n.stopGreeting()
	n.port.Close()
	n.serving.Wait()
	_ = n.gossip.Close() // only closes sockets
}
