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

// These make this test binary create keys in a directory until it is killed, with an authority or with the etcd of an earlier release. It
// prints the revision of each.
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

// killed runs such a process, and kills it after n acknowledged keys.
func killed(t *testing.T, dir string, n int, env ...string) []created {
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
	var told []created
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var c created
		if _, err := fmt.Sscan(lines.Text(), &c.key, &c.revision, &c.lease); err != nil {
			t.Errorf("the process says %q", lines.Text())
			break
		}
		if told = append(told, c); len(told) == n {
			_ = cmd.Process.Kill() // SIGKILL: no clean-up
		}
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if len(told) < n {
		t.Fatalf("only %d keys", len(told))
	}
	return told
}

var quiet = slog.New(slog.DiscardHandler)

func connect(s *etcdtest.Server) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{s.Endpoint()}, Logger: zap.NewNop()})
}

// whole runs f with a client of a whole etcd on the directory, as earlier releases run it.
func whole(t *testing.T, dir string, f func(c client)) {
	t.Helper()
	s, err := etcdtest.Start(deadline(t), dir)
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

func deadline(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// started opens an authority, and closes it at the end of the test.
func started(t *testing.T, dir string) *Authority {
	t.Helper()
	a, err := Open(deadline(t), Config{Dir: dir, Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

func put(t *testing.T, c client, key string, options ...clientv3.OpOption) int64 {
	t.Helper()
	r, err := c.Put(deadline(t), key, "value", options...)
	if err != nil {
		t.Fatal(err)
	}
	return r.Header.Revision
}

// wantAll checks that all keys are as they were created, with their leases, and that the next change gets a later revision.
func wantAll(t *testing.T, who string, c client, told []created) {
	t.Helper()
	ctx := deadline(t)
	last := int64(0)
	for _, k := range told {
		r, err := c.Get(ctx, k.key)
		if err != nil || len(r.Kvs) != 1 || r.Kvs[0].CreateRevision != k.revision || r.Kvs[0].Lease != k.lease {
			t.Fatalf("%s: %+v is %v, %v", who, k, r, err)
		}
		if last = max(last, k.revision); k.lease != 0 {
			if _, err := c.KeepAliveOnce(ctx, clientv3.LeaseID(k.lease)); err != nil {
				t.Fatalf("%s: the lease: %v", who, err)
			}
		}
	}
	if next := put(t, c, "next"); next <= last {
		t.Errorf("%s: revision %d comes after %d", who, next, last)
	}
}
