package endtoend_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"math/rand/v2"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// document returns 2 MB of pseudorandom data that is unique to n.
func document(n int) []byte {
	b := make([]byte, 2<<20)
	_, _ = rand.NewChaCha8([32]byte{byte(n)}).Read(b)
	return b
}

// postDocument sends document n as a multipart form, with an idempotency key derived from n.
func (f *fixture) postDocument(baseURL string, c ownership.Cliente, n int) (status int, err error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	_ = form.WriteField("to", f.ana)
	_ = form.WriteField("type", "document")
	_ = form.WriteField("caption", fmt.Sprint("document ", n))
	part, _ := form.CreateFormFile("file", "a.bin")
	_, _ = part.Write(document(n))
	_ = form.Close()
	request, err := http.NewRequestWithContext(waitCtx(f.t), http.MethodPost, baseURL+"/send", &body)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", form.FormDataContentType())
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Idempotency-Key", fmt.Sprint("document-", n))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK && err == nil {
		err = fmt.Errorf("%s: %s", response.Status, text)
	}
	return response.StatusCode, err
}

// Sends of large files succeed while the owner shuts down, and when it is killed. Each file arrives once, and no spool
// file remains.
func TestLargeFilesSurviveShutdownAndKill(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{drainGrace, "3s"}})
	c := f.accounts[0]
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow, Rate: 1 << 20}))
	documents := 0
	during := func(disturb func(owner *cluster.Node)) {
		t.Helper()
		owner, node := f.owner(c), f.nonOwner(c)
		var sends errgroup.Group
		for range 8 {
			documents++
			n := documents
			sends.Go(func() error {
				_, err := f.postDocument(node.URL(), c, n)
				return err
			})
		}
		testwait.Eventually(t, "the owner to open a spool file", func() bool { return openSpoolFiles(t, f.Dir(), owner) > 0 })
		openSpoolFiles(t, f.Dir(), node)
		disturb(owner)
		f.must(sends.Wait())
		f.waitFailover(f.accounts, owner)
		f.must(owner.Start(waitCtx(t)))
	}
	during(func(owner *cluster.Node) {
		_, err := owner.Terminate(waitCtx(t))
		f.must(err)
	})
	during(func(owner *cluster.Node) {
		// A node creates a spool file and then unlinks it. A kill between these two calls leaves an empty file behind.
		testwait.Eventually(t, "a moment when the owner isn't creating a file", func() bool {
			f.must(owner.Pause())
			named, err := filepath.Glob(filepath.Join(f.Dir(), owner.Name(), "media-[0-9]*"))
			f.must(err)
			if len(named) > 0 {
				f.must(owner.Resume())
			}
			return len(named) == 0
		})
		owner.Kill()
	})

	arrived := make(map[string]int)
	testwait.Eventually(t, "all documents to arrive", func() bool {
		inbox, err := f.Emulator.Inbox(waitCtx(t), f.ana)
		f.must(err)
		clear(arrived)
		for _, m := range inbox {
			if m.File != nil {
				arrived[m.File.SHA256+m.File.Problem]++
			}
		}
		return len(arrived) >= documents
	})
	for n := 1; n <= documents; n++ {
		if sum := sha256.Sum256(document(n)); arrived[hex.EncodeToString(sum[:])] != 1 {
			t.Errorf("document %d arrived %d times, want 1", n, arrived[hex.EncodeToString(sum[:])])
		}
	}
	if len(arrived) != documents {
		t.Errorf("%d files arrived, want %d", len(arrived), documents)
	}
	left, err := filepath.Glob(filepath.Join(f.Dir(), "*", "media-[0-9]*"))
	if err != nil || len(left) > 0 {
		t.Errorf("leftover spool files: %v, %v", left, err)
	}
}

// openSpoolFiles returns the number of spool files that a node has open. It fails the test if the node has a temporary
// file outside its data directory, because /tmp may be in memory.
func openSpoolFiles(t *testing.T, data string, n *cluster.Node) (files int) {
	t.Helper()
	open, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", n.PID()))
	if err != nil {
		t.Fatal(err)
	}
	for _, fd := range open {
		to, err := os.Readlink(fd)
		if err != nil {
			continue
		}
		if strings.Contains(to, "/media-") {
			files++
		}
		if strings.HasPrefix(to, os.TempDir()) && !strings.HasPrefix(to, data) {
			t.Errorf("node %d has %s open", n.PID(), to)
		}
	}
	return files
}
