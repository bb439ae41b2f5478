package endtoend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

func TestDatabaseRemembersTheRetention(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, Store: store})
			n := f.Nodes()[0]
			for _, start := range []struct {
				flags, logged string
				hours         int
				isUnlimited   bool
			}{
				{"--events-retention=0 --account-storage=1GB", "forever source=flag", 0, false},
				{"", "forever source=database", 0, true},
				{"--events-retention=720h", "720h0m0s source=flag", 720, false},
				{"", "720h0m0s source=database", 720, false},
				{"--events-retention=1h", "1h0m0s source=flag", 1, false},
				{"", "168h0m0s source=default", 168, false},
			} {
				earlier := len(n.Log())
				f.restartWith(f.Nodes(), strings.Fields(start.flags)...)
				log := n.Log()[earlier:]
				if !strings.Contains(log, "retention="+start.logged) || strings.Contains(log, "set --account-storage") != start.isUnlimited {
					t.Fatalf("%+v: got the log %s", start, log)
				}

				f.waitBody(f.accounts[0], "/session", fmt.Sprintf(`"retention_seconds":%d`, start.hours*3600))
				if body := f.patchSettings(n, 99, settings{"history": "full"}); strings.Contains(body, "--events-retention") != (start.hours > 0) {
					t.Errorf("%+v: got the settings %s", start, body)
				}
			}
		})
	}
}

func TestSentFileComesFromThePhone(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--media-cache=0"}})
	c := f.accounts[0]
	id := f.sendFile("document", []byte(samplePDF)).ID
	_, err := f.Emulator.Inbox(waitCtx(t), cluster.NumberOf(c)) // waits until the account's phone has its copy
	f.must(err)
	_, err = f.Emulator.DropMedia(waitCtx(t), "")
	f.must(err)

	if got := f.mustDo(f.Nodes()[0], "GET", "/messages/"+id+"/media", c, nil, http.StatusOK, nil); strings.TrimSpace(got) != strings.TrimSpace(samplePDF) {
		t.Errorf("got the file %q", got)
	}
}
