package endtoend_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// etcd is wiped, or restored from an old copy. The nodes keep their sessions, acquire no more accounts, and log what to
// do. The new-generation command recovers the cluster.
func TestClusterRecoversFromEtcdDataLoss(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	t.Run("wiped", func(t *testing.T) {
		t.Parallel()
		f, data := startClusterWithEtcdDir(t)
		f.Etcd[0].Kill()
		f.must(os.RemoveAll(data))
		f.must(f.Etcd[0].Restart(waitCtx(t)))
		f.checkEtcdMismatch("if only etcd is new or was wiped")
	})
	t.Run("restored", func(t *testing.T) {
		t.Parallel()
		f, data := startClusterWithEtcdDir(t)
		old := filepath.Join(t.TempDir(), "old")
		f.Etcd[0].Kill()
		f.must(os.CopyFS(old, os.DirFS(data)))
		f.must(f.Etcd[0].Restart(waitCtx(t)))
		before := f.storedRevision()
		f.operate("drain", "node1") // changes that the copy lacks
		f.operate("drain", "node1", "--undo")
		f.must(testkit.Await(waitCtx(t), "a higher etcd revision in the store", func(context.Context) (bool, string, error) {
			return f.storedRevision() > before+4, "unchanged", nil
		}))
		f.Etcd[0].Kill()
		f.must(os.RemoveAll(data))
		f.must(os.CopyFS(data, os.DirFS(old)))
		f.must(f.Etcd[0].Restart(waitCtx(t)))
		f.checkEtcdMismatch("restored from an old copy")
	})
}

func startClusterWithEtcdDir(t *testing.T) (*fixture, string) {
	f := startCluster(t, 4, cluster.Options{Nodes: 2, Etcd: 1, Store: cluster.Postgres})
	return f, filepath.Join(f.Dir(), "etcd1")
}

// storedRevision returns the highest etcd revision that the nodes have recorded in the store.
func (f *fixture) storedRevision() (revision int64) {
	ctx := testCtx(f.t)
	db, err := pgx.Connect(ctx, f.Store.URL())
	f.must(err)
	defer db.Close(ctx)
	f.must(db.QueryRow(ctx, "SELECT revision FROM birth").Scan(&revision))
	return revision
}

// checkEtcdMismatch checks that the nodes log cause and keep their sessions while etcd doesn't match the store, and
// that they recover after the new-generation command.
func (f *fixture) checkEtcdMismatch(cause string) {
	t := f.t
	f.must(testkit.Await(waitCtx(t), "every node to log the cause", func(context.Context) (bool, string, error) {
		for _, n := range f.Nodes() {
			log, err := os.ReadFile(n.LogPath())
			if err != nil || !strings.Contains(string(log), cause) {
				return false, n.Name() + " has not logged it", err
			}
		}
		return true, "", nil
	}))
	time.Sleep(ownership.DefaultTiming().Failover()) // the sessions must outlast their leases
	for _, c := range f.accounts {
		f.send(f.Client(), c, "while etcd is not to be trusted")
		f.waitAcked(c, f.sendInbound(c, "while etcd is not to be trusted"))
	}
	out, err := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"),
		"new-generation", "--store", f.Store.URL(), "--yes").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "generation 2") {
		t.Fatalf("new-generation: %v\n%s", err, out)
	}
	for _, c := range f.accounts {
		f.must(testkit.Await(waitCtx(t), "an owner in the new generation", func(ctx context.Context) (bool, string, error) {
			o, err := f.Client().Owner(ctx, c)
			return err == nil && strings.HasPrefix(o.Epoch, "2."), o.Owner + " " + o.Epoch, nil
		}))
		f.send(f.Client(), c, "in the new generation")
		f.waitShownOnce(c, "while etcd is not to be trusted", "in the new generation")
		f.waitAcked(c, f.sendInbound(c, "in the new generation"))
	}
	f.wantNoViolations(0)
}
