package local

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/goleak"
	"go.uber.org/zap"

	"session-manager/node/cluster/etcd/etcdtest"
)

// These variables make this test binary create keys in a directory until it is killed, with an authority or an embedded
// etcd. It prints the revision of each key.
const (
	childDir  = "LONE_TEST_DIR"
	childEtcd = "LONE_TEST_ETCD"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		if os.Getenv(childHistory) != "" {
			fmt.Println(makeHistory(dir))
		} else {
			fmt.Println(child(dir))
		}
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

type client interface {
	clientv3.KV
	Grant(ctx context.Context, ttl int64) (*clientv3.LeaseGrantResponse, error)
	KeepAliveOnce(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseKeepAliveResponse, error)
}

func child(dir string) error {
	ctx := context.Background()
	var c client
	if os.Getenv(childEtcd) == "" {
		a, err := Open(ctx, Config{Dir: dir, Log: quiet})
		if err != nil {
			return err
		}
		c = a
	} else {
		s, err := etcdtest.Start(ctx, dir)
		if err != nil {
			return err
		}
		if c, err = connect(s); err != nil {
			return err
		}
	}
	lease, err := c.Grant(ctx, 60)
	if err != nil {
		return err
	}
	for i := 1; ; i++ {
		key := fmt.Sprintf("key%d", i)
		r, err := c.Put(ctx, key, "", clientv3.WithLease(lease.ID))
		if err != nil {
			return err
		}
		fmt.Println(key, r.Header.Revision, int64(lease.ID))
	}
}

// created is a key whose creation was acknowledged.
type created struct {
	key             string
	revision, lease int64
}

// runUntilKilled runs such a process, kills it after n acknowledged keys, and returns them.
//
// It must not run in parallel with other tests. Between fork and exec the child shares their file locks, so a directory that they
// have just closed would still be in use.
func runUntilKilled(t *testing.T, dir string, n int, env ...string) []created {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(append(os.Environ(), childDir+"="+dir), env...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var acked []created
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var c created
		if _, err := fmt.Sscan(lines.Text(), &c.key, &c.revision, &c.lease); err != nil {
			t.Errorf("unexpected output of the child process: %q", lines.Text())
			break
		}
		if acked = append(acked, c); len(acked) == n {
			_ = cmd.Process.Kill() // SIGKILL: no clean-up
		}
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if len(acked) < n {
		t.Fatalf("only %d keys", len(acked))
	}
	return acked
}

var quiet = slog.New(slog.DiscardHandler)

func connect(s *etcdtest.Server) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{s.Endpoint()}, Logger: zap.NewNop()})
}

// withEtcd runs f with a client of an embedded etcd on the directory.
func withEtcd(t *testing.T, dir string, f func(c client)) {
	t.Helper()
	s, err := etcdtest.Start(testContext(t), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c, err := connect(s)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	f(c)
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// openAuthority opens an authority, and closes it at the end of the test.
func openAuthority(t *testing.T, dir string) *Authority {
	t.Helper()
	a, err := Open(testContext(t), Config{Dir: dir, Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

func put(t *testing.T, c client, key string, options ...clientv3.OpOption) int64 {
	t.Helper()
	r, err := c.Put(testContext(t), key, "value", options...)
	if err != nil {
		t.Fatal(err)
	}
	return r.Header.Revision
}

// wantAll checks that all keys are as they were created, with their leases, and that the next change gets a later revision.
func wantAll(t *testing.T, when string, c client, acked []created) {
	t.Helper()
	ctx := testContext(t)
	last := int64(0)
	for _, k := range acked {
		r, err := c.Get(ctx, k.key)
		if err != nil || len(r.Kvs) != 1 || r.Kvs[0].CreateRevision != k.revision || r.Kvs[0].Lease != k.lease {
			t.Fatalf("%s: %+v is %v, %v", when, k, r, err)
		}
		if last = max(last, k.revision); k.lease != 0 {
			if _, err := c.KeepAliveOnce(ctx, clientv3.LeaseID(k.lease)); err != nil {
				t.Fatalf("%s: the lease: %v", when, err)
			}
		}
	}
	if next := put(t, c, "next"); next <= last {
		t.Errorf("%s: revision %d comes after %d", when, next, last)
	}
}
