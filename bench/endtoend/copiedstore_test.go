package endtoend_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

// An operator copies the directory of a running single node, and later starts the node on that copy.
func TestSingleNodeOnACopyReusesNoKeys(t *testing.T) {
	t.Parallel()
	storeDir := filepath.Join(t.TempDir(), "store")
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, StoreDir: storeDir})
	c, node := f.accounts[0], f.Nodes()[0]
	f.waitAcked(c, f.sendInbound(c, "hola"))
	f.send(node.Client(), c, "before the copy")

	dirs := []string{storeDir, filepath.Join(f.Dir(), node.Name(), "etcd")}
	f.must(node.Pause()) // makes the copy consistent
	for _, dir := range dirs {
		f.must(os.CopyFS(dir+".copy", os.DirFS(dir)))
	}
	f.must(node.Resume())
	f.send(node.Client(), c, "after the copy")
	_, err := node.Terminate(waitCtx(t))
	f.must(err)
	for _, dir := range dirs {
		f.must(os.RemoveAll(dir))
		f.must(os.Rename(dir+".copy", dir))
	}

	f.must(node.Start(waitCtx(t)))
	f.send(node.Client(), c, "on the copy")
	f.waitShownOnce(c, "before the copy", "after the copy", "on the copy")
	f.wantNoViolations(0)
	if !strings.Contains(node.Log(), "the database is a copy that was made while the node was running") {
		t.Error("the log doesn't explain the reset")
	}
}
