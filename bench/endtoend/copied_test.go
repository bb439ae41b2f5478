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
	w := begin(t, 1, cluster.Options{Nodes: 1, Embedded: true, StoreDir: storeDir})
	c, node := w.clientes[0], w.Nodes()[0]
	w.took(c, w.write(c, "hola"))
	w.send(node.Client(), c, "before the copy")

	dirs := []string{storeDir, filepath.Join(w.Dir(), node.Name(), "etcd")}
	w.must(node.Pause()) // makes the copy consistent
	for _, dir := range dirs {
		w.must(os.CopyFS(dir+".copy", os.DirFS(dir)))
	}
	w.must(node.Resume())
	w.send(node.Client(), c, "after the copy")
	_, err := node.Terminate(waitCtx(t))
	w.must(err)
	for _, dir := range dirs {
		w.must(os.RemoveAll(dir))
		w.must(os.Rename(dir+".copy", dir))
	}

	w.must(node.Start(waitCtx(t)))
	w.send(node.Client(), c, "on the copy")
	w.arrivedOnce(c, "before the copy", "after the copy", "on the copy")
	w.clean(0)
	if !strings.Contains(node.Log(), "the store is a copy that was made while the node was running") {
		t.Error("the log doesn't explain the reset")
	}
}
