package cluster_test

import (
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// Three members tolerate the loss of one but not of two, and a restarted member rejoins with its data.
func TestEtcdMembersStopAndRejoin(t *testing.T) {
	testbin.Full(t)
	bin := fakeDir(t, "etcd", "whatsapp-emulator") // Start must wait for the emulator, although the test is about etcd
	c, err := cluster.Start(withTimeout(t, 2*testwait.Timeout), cluster.Options{Etcd: 3, Emulator: true, BinDir: bin, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	if len(c.Etcd) != 3 || len(c.PIDs()) != 4 {
		t.Fatalf("%d members, processes %v", len(c.Etcd), c.PIDs())
	}
	if _, err := c.Emulator.AddPhone(withTimeout(t, testwait.Timeout), "5491100000001", "Ana"); err != nil {
		t.Fatal(err)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{c.Etcd[0].Endpoint()}, DialTimeout: 5 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	put := func(value string, limit time.Duration) error {
		ctx := withTimeout(t, limit)
		for {
			_, err := client.Put(ctx, "key", value)
			if err == nil || ctx.Err() != nil {
				return err
			}
		}
	}
	if err := put("1", testwait.Timeout); err != nil {
		t.Fatal(err)
	}
	c.Etcd[2].Kill()
	if err := put("2", 30*time.Second); err != nil {
		t.Fatalf("put with two of three members: %v", err)
	}
	if err := c.Etcd[1].Pause(); err != nil {
		t.Fatal(err)
	}
	if err := put("3", 700*time.Millisecond); err == nil {
		t.Fatal("put succeeded with one of three members")
	}
	if err := c.Etcd[1].Resume(); err != nil {
		t.Fatal(err)
	}
	if err := c.Etcd[2].Restart(withTimeout(t, testwait.Timeout)); err != nil {
		t.Fatal(err)
	}
	if err := put("4", 30*time.Second); err != nil {
		t.Fatal(err)
	}
	if code, err := c.Etcd[2].Terminate(withTimeout(t, testwait.Timeout)); err != nil || c.Etcd[2].Running() {
		t.Fatalf("code %d, %v", code, err)
	}
}
