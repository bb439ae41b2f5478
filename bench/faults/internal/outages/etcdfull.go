package outages

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	etcdQuota    = 16 << 20 // bytes; etcd's own default is 2 GB
	ballastKeys  = "/ballast/"
	ballastValue = 1 << 20
	// detectionTime is how long survivors get to notice that a node is dead and that its accounts can't be taken over.
	detectionTime      = 15 * time.Second
	maxFailFastLatency = time.Second
)

// etcdFull exhausts etcd's quota, so that it rejects writes, and then kills a node, whose accounts can't be taken over.
// Other accounts must keep running, requests for the orphaned ones must fail fast, and the nodes must report the
// reason.
func etcdFull(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	var endpoints []string
	for _, e := range fx.Etcd {
		endpoints = append(endpoints, e.Endpoint())
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := fillEtcd(ctx, client); err != nil {
		return err
	}
	if err := fx.AwaitTrouble(ctx, r, "space exceeded"); err != nil {
		return err
	}

	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	killed := time.Now()
	victim.Kill()
	fx.Opts.Logf("etcd is full; killed %s with %d accounts", victim.Name(), len(owned))
	if err := testkit.Sleep(ctx, detectionTime); err != nil {
		return err
	}
	waits, kinds, err := requestAll(ctx, fx, owned, victim)
	if err != nil {
		return err
	}
	r.RecordDurations("latency for ownerless accounts", waits, 0, 0, maxFailFastLatency)
	for _, kind := range harness.SortedKeys(kinds) {
		r.Notes = append(r.Notes, fmt.Sprintf("ownerless accounts: %d × %s", kinds[kind], kind))
	}
	if err := checkReasonReported(ctx, fx, r, victim); err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	others := harness.Without(fx.Accounts, owned)
	r.AtMost("disconnections of accounts on other nodes", float64(len(fx.Timeline.Gaps(others, killed, time.Now()))), "", 0)
	if err := freeEtcd(ctx, client, endpoints); err != nil {
		return err
	}
	freed := time.Now()
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	var delays []time.Duration
	for _, c := range owned {
		at, err := fx.Timeline.AwaitLogin(waitCtx, c, killed)
		if err != nil {
			return fmt.Errorf("account %s has not logged in although etcd has space again: %w", c, err)
		}
		delays = append(delays, max(0, at.Sub(freed)))
	}
	r.RecordDurations("time to login after space is freed", delays, 0, 0, 30*time.Second)
	if err := victim.Start(ctx); err != nil {
		return err
	}
	if err := fx.AwaitRejoin(ctx, victim, r); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// fillEtcd writes until etcd reports that it has no space.
func fillEtcd(ctx context.Context, client *clientv3.Client) error {
	value := strings.Repeat("x", ballastValue)
	for n := 0; ; n++ {
		_, err := client.Put(ctx, fmt.Sprint(ballastKeys, n), value)
		if errors.Is(err, rpctypes.ErrNoSpace) {
			break
		}
		if err != nil {
			return err
		}
	}
	for n := 0; ; n++ { // fill the remainder with small keys
		_, err := client.Put(ctx, fmt.Sprint(ballastKeys, "small/", n), "x")
		if errors.Is(err, rpctypes.ErrNoSpace) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// freeEtcd recovers as an operator would: it deletes keys, compacts, defragments and disarms the alarm.
func freeEtcd(ctx context.Context, client *clientv3.Client, endpoints []string) error {
	deleted, err := client.Delete(ctx, ballastKeys, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	if _, err := client.Compact(ctx, deleted.Header.Revision); err != nil {
		return err
	}
	for _, e := range endpoints {
		if _, err := client.Defragment(ctx, e); err != nil {
			return err
		}
	}
	_, err = client.AlarmDisarm(ctx, &clientv3.AlarmMember{}) // all alarms
	return err
}

// requestAll sends the survivors one request per account concurrently, alternating between status requests and sends.
func requestAll(ctx context.Context, fx *harness.Fixture, accounts []ownership.Cliente, dead *cluster.Node) (waits []time.Duration,
	kinds map[string]int,
	err error) {
	kinds = make(map[string]int)
	survivors := fx.Cluster.Client(dead)
	var mu sync.Mutex // guards waits and kinds
	var g errgroup.Group
	g.SetLimit(32)
	for n, c := range accounts {
		request := func() error { _, err := survivors.Status(ctx, c); return err }
		if n%2 == 1 {
			request = func() error {
				_, err := survivors.Send(ctx, c, cluster.Message{To: harness.FriendOf(c), Text: "in vain"})
				return err
			}
		}
		g.Go(func() error {
			start := time.Now()
			err := request()
			mu.Lock()
			defer mu.Unlock()
			waits = append(waits, time.Since(start))
			if err == nil {
				kinds["succeeded"]++
			} else {
				kinds[harness.ErrorKind(err)]++
			}
			return ctx.Err()
		})
	}
	return waits, kinds, g.Wait()
}

// checkReasonReported looks for the reason in the survivors' /readyz and logs. A node learns it when etcd rejects one
// of its writes, at the latest when it attempts a takeover.
func checkReasonReported(ctx context.Context, fx *harness.Fixture, r *harness.Result, dead *cluster.Node) error {
	reported, logged := 0, 0
	for _, n := range fx.Nodes() {
		if n == dead {
			continue
		}
		status, body, err := harness.Get(ctx, n.URL()+"/readyz", harness.FirstAccount)
		if err != nil {
			return err
		}
		r.Notes = append(r.Notes, fmt.Sprintf("%s: /readyz %d %s", n.Name(), status, body))
		if strings.Contains(string(body), "etcd") {
			reported++
		}
		if log := n.Log(); strings.Contains(log, "space") || strings.Contains(log, "quota") {
			logged++
		}
	}
	r.Record("nodes reporting the cause in /readyz", float64(reported), "")
	r.Record("nodes logging the cause", float64(logged), "")
	r.AtMost("diagnostics missing the cause (/readyz, log)", float64(2-min(reported, 1)-min(logged, 1)), "", 0)
	return nil
}
