package endtoend_test

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/seal"
)

func createKeyFile(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys")
	if _, err := seal.CreateKeyFile(path); err != nil {
		t.Fatal(err)
	}
	return path
}

// wantExitCode runs session-manager, and checks its exit code and that its output contains text.
func wantExitCode(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	command := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"), args...)
	out, err := command.CombinedOutput()
	if got := command.ProcessState.ExitCode(); got != code || !strings.Contains(string(out), text) {
		t.Errorf("%v: got %v and %q; want exit code %d and %q", args, err, out, code, text)
	}
}

// hashFiles returns the hash of each file below the directories.
func hashFiles(t *testing.T, dirs ...string) map[string][sha256.Size]byte {
	t.Helper()
	hashes := make(map[string][sha256.Size]byte)
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := os.ReadFile(path)
			hashes[path] = sha256.Sum256(content)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return hashes
}

func TestNodeWithAWrongOrMissingKeyFileExitsAndChangesNothing(t *testing.T) {
	t.Parallel()
	storeDir, keys := filepath.Join(t.TempDir(), "store"), createKeyFile(t)
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, StoreDir: storeDir, NodeArgs: []string{"--store-key-file", keys}})
	c, node := f.accounts[0], f.Nodes()[0]
	_, err := node.Terminate(waitCtx(t))
	f.must(err)

	data := filepath.Join(f.Dir(), node.Name())
	before := hashFiles(t, storeDir, data)
	serve := []string{"serve", "--listen", "127.0.0.1:0", "--data", data, "--store", f.Store.URL(),
		"--whatsapp-endpoint", "ws" + strings.TrimPrefix(f.EmulatorURL(), "http") + "/ws/chat", "--whatsapp-root-key", strings.Repeat("0", 64)}
	wantExitCode(t, 2, "the database is encrypted, but no key file was given", serve...)
	wantExitCode(t, 2, "wrong key file: the database needs master key 1:", append(serve, "--store-key-file", createKeyFile(t))...)
	wantExitCode(t, 2, "does not exist", append(serve, "--store-key-file", keys+".missing")...)
	if after := hashFiles(t, storeDir, data); !maps.Equal(before, after) {
		t.Errorf("the files changed from\n%x\nto\n%x", before, after)
	}

	f.must(node.Start(waitCtx(t)))
	f.send(node.Client(), c, "with the right file")
	f.waitShownOnce(c, "with the right file")
	f.wantNoViolations(0)
}

func TestRotationNeedsTheNewKeyOnEveryNode(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	keys, next := createKeyFile(t), filepath.Join(t.TempDir(), "next")
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--store-key-file", keys}})
	install := func(content []byte) {
		f.must(errors.Join(os.WriteFile(keys+".new", content, 0o600), os.Rename(keys+".new", keys)))
	}
	old, err := os.ReadFile(keys)
	f.must(errors.Join(err, os.WriteFile(next, old, 0o600)))
	wantExitCode(t, 0, "master key 2:", "store-key", "add", "--file", next)
	rotate := []string{"store-key", "rotate", "--store", f.Store.URL(), "--store-key-file", next}
	wantExitCode(t, 1, "Nothing was changed", append(rotate, "--wait", "0s")...)

	both, err := os.ReadFile(next)
	f.must(err)
	install(both)
	for _, text := range []string{"You can now remove 1:", "Re-encrypted 0 account keys"} {
		wantExitCode(t, 0, text, append(rotate, "--wait", testwait.Timeout.String())...)
	}
	install(both[len(old):])
	for _, n := range f.Nodes() {
		testwait.Eventually(t, "the node to drop the old key", func() bool { return strings.Contains(n.Log(), "masters=2:") })
		_, err := n.Terminate(waitCtx(t))
		f.must(errors.Join(err, n.Start(waitCtx(t))))
	}
	f.send(f.Client(), f.accounts[0], "with the new key")
	f.waitShownOnce(f.accounts[0], "with the new key")
}

// A node may have passed the check at startup just before the store was encrypted.
func TestRunningNodeWithoutAKeyFileStopsWhenTheStoreIsEncrypted(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 1, Store: cluster.Postgres})
	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	_, err := db.ExecContext(waitCtx(t), "UPDATE encryption SET mode = 'encrypting', epoch = 1, master = '1:0123456789abcdef'")
	f.must(err)
	testwait.Eventually(t, "the node to exit", func() bool {
		return strings.Contains(f.Nodes()[0].Log(), "session-manager: the database's encryption has changed")
	})
}
