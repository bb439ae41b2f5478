package cluster

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// Etcd is one member of the etcd cluster. It keeps its data and addresses across restarts.
type Etcd struct {
	*Process
	client, peer string // host:port
	place        Place
}

func etcdName(i int) string { return fmt.Sprintf("etcd%d", i+1) }

// Endpoint returns the client address as host:port.
func (e *Etcd) Endpoint() string { return e.client }

// Reset resumes the member if it is paused and deletes all keys, so that another cluster can use it.
func (e *Etcd) Reset(ctx context.Context) error {
	if err := e.Resume(); err != nil {
		return err
	}

	client, err := clientv3.New(clientv3.Config{Endpoints: []string{e.client}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()

	_, err = client.Delete(ctx, "", clientv3.WithPrefix())
	return err
}

// startEtcd starts the members concurrently, because none is ready until a majority is running.
func (c *Cluster) startEtcd(ctx context.Context) error {
	if c.o.BorrowedEtcd != nil {
		c.Etcd = []*Etcd{c.o.BorrowedEtcd}
		return nil
	}

	var initial []string
	members := make([]*Etcd, c.o.Etcd)
	for i := range members {
		place, err := c.o.place(etcdName(i))
		if err != nil {
			return err
		}
		client, err := c.freeAddr(place.Host)
		if err != nil {
			return err
		}
		peer, err := c.freeAddr(place.Host)
		if err != nil {
			return err
		}
		members[i] = &Etcd{client: client, peer: peer, place: place}
		initial = append(initial, fmt.Sprintf("%s=http://%s", etcdName(i), peer))
	}
	var starts []func(context.Context) error
	for i, e := range members {
		name := etcdName(i)
		p, err := c.newProcess(name, e.place, etcdProgram, slices.Concat([]string{
			"--name", name, "--data-dir", filepath.Join(c.dir, name),
			"--listen-client-urls", "http://" + e.client, "--advertise-client-urls", "http://" + e.client,
			"--listen-peer-urls", "http://" + e.peer, "--initial-advertise-peer-urls", "http://" + e.peer,
			"--initial-cluster", strings.Join(initial, ","), "--initial-cluster-state", "new",
			"--log-level", "warn", "--logger", "zap",
			// Short timeouts, so that a member doesn't wait a second for a leader.
			"--heartbeat-interval", "50", "--election-timeout", "500",
			"--unsafe-no-fsync", // the data needn't survive a crash of this machine
		}, c.o.EtcdArgs), e.healthy)
		if err != nil {
			return err
		}
		e.Process = p
		starts = append(starts, p.Start)
	}
	c.Etcd = members
	return runConcurrently(ctx, starts...)
}

// healthy reports whether the member has a leader and can commit.
func (e *Etcd) healthy(ctx context.Context, _ string) (bool, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+e.client+"/health", nil)
	if err != nil {
		return false, err
	}
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return false, nil // not listening yet
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return err == nil && resp.StatusCode == http.StatusOK && strings.Contains(string(body), `"health":"true"`), nil
}

func (c *Cluster) endpoints() string {
	var all []string
	for _, e := range c.Etcd {
		all = append(all, "http://"+e.client)
	}
	return strings.Join(all, ",")
}
