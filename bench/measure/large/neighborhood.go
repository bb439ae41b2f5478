package large

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
	"session-manager/ring"
)

const (
	keysPerTxn = 128                   // etcd's default limit
	moveGap    = 10 * time.Millisecond // for how long a moving account has no owner
)

// neighborhood is a cluster of one real node without accounts, and fake nodes that own them all.
type neighborhood struct {
	*fixture
	kv    *clientv3.Client
	fakes []*fakeNode
	owned int        // the accounts are 1 to owned
	ring  *ring.Ring // of the real node and the fake ones
	turn  int        // the number of accounts that move has considered
}

// populate starts the fake nodes and gives them the accounts. The caller calls close, even after an error.
func (h *neighborhood) populate(ctx context.Context, nodes, accounts int) (err error) {
	if h.kv, err = clientv3.New(clientv3.Config{Endpoints: []string{h.Etcd[0].Endpoint()}, Logger: zap.NewNop()}); err != nil {
		return err
	}
	names := []string{h.FirstNode().Name()}
	var seeds []string
	for i := range nodes {
		n, err := startFakeNode(ctx, h.kv, fmt.Sprintf("fake%d", i+1), seeds)
		if err != nil {
			return err
		}
		h.fakes, names = append(h.fakes, n), append(names, n.Name)
		seeds = []string{h.fakes[0].Gossip}
	}
	h.fakes[0].greet(h.kv, h.FirstNode().Name())

	slices.Sort(names)
	h.owned, h.ring = accounts, ring.New(names)
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return h.fillEtcd(ctx) })
	g.Go(func() error { return h.fillStore(ctx) })
	return g.Wait()
}

// ownerAfter returns the node that owns an account once it has moved the given number of times.
func (h *neighborhood) ownerAfter(c ownership.Cliente, moves int) *fakeNode {
	return h.fakes[(int(c)+moves)%len(h.fakes)]
}

func (h *neighborhood) fillEtcd(ctx context.Context) error {
	return forEach(ctx, slices.Collect(slices.Chunk(testbed.AccountIDs(h.owned), keysPerTxn)), func(batch []ownership.Cliente) error {
		puts := make([]clientv3.Op, len(batch))
		for i, c := range batch {
			puts[i] = h.ownerAfter(c, 0).own(c)
		}
		_, err := h.kv.Txn(ctx).Then(puts...).Commit()
		return err
	})
}

// fillStore writes the rows that say that the accounts are paired and should run. Only an owner would read their credentials.
func (h *neighborhood) fillStore(ctx context.Context) error {
	return h.Exec(ctx,
		fmt.Sprintf(`INSERT INTO clientes (cliente, jid, paired, created_at)
			SELECT n, 5491100000000 + n || ':1@s.whatsapp.net', true, %d FROM generate_series(1, %d) n`, time.Now().UnixMicro(), h.owned),
		"VACUUM ANALYZE", "CHECKPOINT") // otherwise Postgres would do this work during a measurement
}

// awaitRing waits until the real node has all fake ones on its ring. It asks rarely, because the request may count all owners.
func (h *neighborhood) awaitRing(ctx context.Context) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	return testkit.AwaitEvery(ctx, time.Second, "waiting for the fake nodes to join the ring", func(context.Context) (bool, string, error) {
		info, err := h.Client().ClusterInfo(ctx)
		return slices.Equal(info.Ring.Members, h.ring.Members()), fmt.Sprint(info.Ring.Members), err
	})
}

// moveSteadily moves perSecond accounts each second until d has passed, and returns their number.
func (h *neighborhood) moveSteadily(ctx context.Context, perSecond int, d time.Duration) (moves int, err error) {
	start := time.Now()
	for ; moves < int(d.Seconds()*float64(perSecond)); moves++ {
		if err := testkit.Sleep(ctx, time.Until(start.Add(time.Duration(moves)*time.Second/time.Duration(perSecond)))); err != nil {
			return moves, err
		}
		if err := h.move(ctx); err != nil {
			return moves, err
		}
	}
	return moves, testkit.Sleep(ctx, time.Until(start.Add(d)))
}

// move hands the next account over to another fake node. It skips those that the ring places on the real node, which would be right to
// take them.
func (h *neighborhood) move(ctx context.Context) error {
	for range h.owned {
		c, earlierMoves := ownership.Cliente(h.turn%h.owned+1), h.turn/h.owned
		h.turn++
		if place, _ := h.ring.Owner(uint64(c)); place == h.FirstNode().Name() {
			continue
		}
		key := ownersPrefix + c.String()
		if _, err := h.kv.Delete(ctx, key); err != nil {
			return err
		}
		if err := testkit.Sleep(ctx, moveGap); err != nil {
			return err
		}
		absent := clientv3.Compare(clientv3.CreateRevision(key), "=", 0)
		r, err := h.kv.Txn(ctx).If(absent).Then(h.ownerAfter(c, earlierMoves+1).own(c)).Commit()
		if err == nil && !r.Succeeded {
			err = fmt.Errorf("the node took account %s, which is placed on another node\n%s", c, h.Tails())
		}
		return err
	}
	return errors.New("too few accounts: all are placed on the real node")
}

// checkUndisturbed returns an error unless the real node has all fake ones on its ring, and has left them their leases and accounts.
func (h *neighborhood) checkUndisturbed(ctx context.Context) error {
	info, err1 := h.Client().ClusterInfo(ctx)
	members, err2 := h.kv.Get(ctx, etcd.DefaultPrefix+"nodes/fake", clientv3.WithPrefix(), clientv3.WithCountOnly())
	kept, err3 := h.FirstClient().Metric("session_manager_clientes_kept")
	lost, err4 := h.FirstClient().Metric(leasesLostMetric)
	err := errors.Join(err1, err2, err3, err4)
	seen := 0
	for _, n := range info.Nodes {
		seen += n.Owned
	}
	switch {
	case err != nil:
	case int(members.Count) != len(h.fakes):
		err = fmt.Errorf("only %d of %d fake nodes still have their lease", members.Count, len(h.fakes))
	case kept != 0:
		err = fmt.Errorf("the node took %.0f accounts", kept)
	case lost != 0:
		err = errors.New("the node lost its lease")
	case !slices.Equal(info.Ring.Members, h.ring.Members()):
		err = fmt.Errorf("the node's ring has %v, want %v", info.Ring.Members, h.ring.Members())
	case seen != h.owned:
		err = fmt.Errorf("the node sees %d owned accounts, want %d", seen, h.owned)
	default:
		return nil
	}
	return fmt.Errorf("%w\n%s", err, h.Tails())
}

// close stops the fake nodes and the cluster.
func (h *neighborhood) close() error {
	for _, n := range h.fakes {
		n.close()
	}
	if h.kv != nil {
		_ = h.kv.Close() // etcd is about to be killed
	}
	return h.Close()
}
