package status

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/load"
	"session-manager/bench/measure/rivals"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// firstAccount is the lowest account ID used. All IDs have three digits, so that all responses have the same length.
const firstAccount = 100

// expressWarmUp is how long Express runs under load before it is measured. Node.js is three times as fast once it has
// compiled the hot code.
const expressWarmUp = 2 * time.Second

// fixture holds the running cluster and rivals.
type fixture struct {
	cluster    *cluster.Cluster
	owner, hop *cluster.Node // hop owns none of the requested accounts
	accounts   []ownership.Cliente
	requests   [][]byte // one per account
	rivals     []*rivals.Rival
	contenders []*contender
}

// startFixture starts three nodes, pairs accounts that one of them owns, and starts the rivals. The caller closes the
// fixture.
func (s *Status) startFixture(ctx context.Context, env measure.Env) (_ *fixture, err error) {
	fx := &fixture{}
	defer func() {
		if err != nil {
			err = fx.close(err)
		}
	}()
	fx.cluster, err = cluster.Start(ctx, cluster.Options{
		Nodes: 3, BinDir: env.BinDir, Dir: env.Dir, Store: s.Store, Emulator: true, FewPrekeys: true, Log: env.Log,
	})
	if err != nil {
		return fx, err
	}
	nodes := fx.cluster.Nodes()
	fx.owner, fx.hop = nodes[0], nodes[1]
	for _, member := range nodes {
		for _, observer := range nodes {
			if err := observer.Client().WaitMember(ctx, member.Name(), true); err != nil {
				return fx, err
			}
		}
	}
	if err := fx.pair(ctx, s.Clientes); err != nil {
		return fx, err
	}
	return fx, fx.startRivals(ctx, s, env)
}

// pair pairs count accounts that the ring places on the owner.
func (fx *fixture) pair(ctx context.Context, count int) error {
	for c := ownership.Cliente(firstAccount); len(fx.accounts) < count; c++ {
		if c >= 10*firstAccount {
			return fmt.Errorf("want %s to own %d accounts, but the ring gives it only %d", fx.owner.Name(), count, len(fx.accounts))
		}
		at, err := fx.owner.Client().Owner(ctx, c)
		if err != nil {
			return err
		}
		if at.Placement != fx.owner.Name() {
			continue
		}
		if _, err := fx.cluster.Pair(ctx, c, cluster.NumberOf(c)); err != nil {
			return err
		}
		fx.accounts = append(fx.accounts, c)
		fx.requests = append(fx.requests, load.Status(c.String()))
	}
	return fx.checkOwner(ctx)
}

// checkOwner returns an error if an account has left the owner, which would invalidate the count of hops.
func (fx *fixture) checkOwner(ctx context.Context) error {
	for _, c := range fx.accounts {
		at, err := fx.hop.Client().Owner(ctx, c)
		if err != nil {
			return err
		}
		if at.Owner != fx.owner.Name() {
			return fmt.Errorf("account %s is on %q, want %s", c, at.Owner, fx.owner.Name())
		}
	}
	return nil
}

// next returns a connection's n-th request, rotating over the accounts.
func (fx *fixture) next(connection, n int) []byte {
	return fx.requests[(connection+n)%len(fx.requests)]
}

// startRivals starts the selected rivals, and checks that all contenders return the same body.
func (fx *fixture) startRivals(ctx context.Context, s *Status, env measure.Env) error {
	fx.contenders = []*contender{
		{name: owner, address: hostPort(fx.owner.URL()), pid: fx.owner.PID(), metricsURL: fx.owner.URL()},
		{name: hop, address: hostPort(fx.hop.URL()), pid: fx.hop.PID(), metricsURL: fx.hop.URL()},
	}
	header, body, err := fetch(ctx, hostPort(fx.owner.URL()), fx.accounts[0])
	if err != nil {
		return err
	}
	var numbers []string
	for _, c := range fx.accounts {
		numbers = append(numbers, c.String())
	}
	routes := []rivals.Route{{Node: fx.owner.Name(), Address: hostPort(fx.owner.URL()), Clientes: numbers}}
	resp := rivals.Response{Body: body}
	for _, name := range []string{"Content-Type", "X-Session-Owner", "X-Session-Epoch"} {
		resp.Headers = append(resp.Headers, [2]string{name, header.Get(name)})
	}
	program := filepath.Join(env.BinDir, "bench")
	for _, r := range []struct {
		name  string
		flag  string // its value in Status.Rivals; empty if it always runs
		start func() (*rivals.Rival, error)
	}{
		{bareServer, "", func() (*rivals.Rival, error) { return rivals.Bare(ctx, program, env.Dir, resp) }},
		{naive, "", func() (*rivals.Rival, error) { return rivals.Naive(ctx, program, env.Dir, routes) }},
		{express, "express", func() (*rivals.Rival, error) { return rivals.Express(ctx, env.Dir, numbers) }},
		{nginx, "nginx", func() (*rivals.Rival, error) { return rivals.Nginx(ctx, env.Dir, routes) }},
		{haproxy, "haproxy", func() (*rivals.Rival, error) { return rivals.HAProxy(ctx, env.Dir, routes) }},
	} {
		if r.flag != "" && !slices.Contains(s.Rivals, r.flag) {
			continue
		}
		rival, err := r.start()
		if err != nil {
			return err
		}
		fx.rivals = append(fx.rivals, rival)
		c := &contender{name: r.name, address: rival.Address, pid: rival.PID()}
		if r.name == express {
			c.warmUp = expressWarmUp
		}
		fx.contenders = append(fx.contenders, c)
	}
	for _, c := range fx.contenders {
		_, got, err := fetch(ctx, c.address, fx.accounts[0])
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		if !bytes.Equal(got, body) {
			return fmt.Errorf("%s returned %s, but the owner returned %s", c.name, got, body)
		}
	}
	return nil
}

// fetch requests an account's status once.
func fetch(ctx context.Context, address string, c ownership.Cliente) (http.Header, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/status", nil)
	if err != nil {
		return nil, nil, err
	}
	req.Close = true
	req.Header.Set("X-Cliente-Id", c.String())
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(strconv.Itoa(resp.StatusCode) + " " + string(body))
	}
	return resp.Header, body, err
}

// hostPort returns the host:port of a base URL.
func hostPort(url string) string { return strings.TrimPrefix(url, "http://") }

// close stops all processes. If err is not nil, it appends the nodes' logs to it.
func (fx *fixture) close(err error) error {
	for _, r := range fx.rivals {
		r.Close()
	}
	if fx.cluster != nil {
		if err != nil {
			err = fmt.Errorf("%w\n%s", err, fx.cluster.Tails())
		}
		err = errors.Join(err, fx.cluster.Close())
	}
	return err
}
