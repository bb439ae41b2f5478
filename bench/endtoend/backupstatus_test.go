package endtoend_test

import (
	"os"
	"path/filepath"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func TestConsoleShowsTheBackup(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 0, oneNode(cluster.SQLite))
	n := f.Nodes()[0]
	status := `{"checked_at":1700000000,"good_at":1700000000,"problem":"S3 is down","not_verified":"no room"}`
	f.must(os.WriteFile(filepath.Join(f.Dir(), n.Name(), "backup-status.json"), []byte(status), 0o600))

	b := f.browse(n, "/#/cluster")
	for _, text := range []string{"backup: S3 is down", "Read the backup container's log"} {
		b.waitText("health", text)
	}
	b.waitText("safeguards", "Last good backup")
	b.waitText("safeguards", "Not verified: no room")
}
