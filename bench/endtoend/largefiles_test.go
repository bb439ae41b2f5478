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

// document returns 2 MB that are like no others.
func document(n int) []byte {
	b := make([]byte, 2<<20)
	_, _ = rand.NewChaCha8([32]byte{byte(n)}).Read(b)
	return b
}

// post sends a document as a form, under its number as the key.
func (w *world) post(at string, c ownership.Cliente, n int) (status int, err error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	_ = form.WriteField("to", w.ana)
	_ = form.WriteField("type", "document")
	_ = form.WriteField("caption", fmt.Sprint("document ", n))
	part, _ := form.CreateFormFile("file", "a.bin")
	_, _ = part.Write(document(n))
	_ = form.Close()
	request, err := http.NewRequestWithContext(waitCtx(w.t), http.MethodPost, at+"/send", &body)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", form.FormDataContentType())
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Idempotency-Key", fmt.Sprint("document-", n))
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK && err == nil {
		err = fmt.Errorf("%s: %s", answer.Status, text)
	}
	return answer.StatusCode, err
}

// Files go on while their owner leaves, without an error, and also when it dies. Each arrives once, and nothing of them stays on a disk.
func TestLargeFilesOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{drainGrace, "3s"}})
	c := w.clientes[0]
	w.must(w.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Media, Method: http.MethodPost, Effect: fault.Slow, Rate: 1 << 20}))
	documents := 0
	during := func(disturb func(owner *cluster.Node)) {
		t.Helper()
		owner, at := w.owner(c), w.another(c)
		var sends errgroup.Group
		for range 8 {
			documents++
			n := documents
			sends.Go(func() error {
				_, err := w.post(at.URL(), c, n)
				return err
			})
		}
		testwait.Eventually(t, "files on their way", func() bool { return takenBy(t, w.Dir(), owner) > 0 })
		takenBy(t, w.Dir(), at)
		disturb(owner)
		w.must(sends.Wait())
		w.back(w.clientes, owner)
		w.must(owner.Start(waitCtx(t)))
	}
	during(func(owner *cluster.Node) {
		_, err := owner.Terminate(waitCtx(t))
		w.must(err)
	})
	during(func(owner *cluster.Node) {
		// A node creates a spool file and then unlinks it. A kill between these two calls leaves an empty file behind.
		testwait.Eventually(t, "a moment when the owner isn't creating a file", func() bool {
			w.must(owner.Pause())
			named, err := filepath.Glob(filepath.Join(w.Dir(), owner.Name(), "media-[0-9]*"))
			w.must(err)
			if len(named) > 0 {
				w.must(owner.Resume())
			}
			return len(named) == 0
		})
		owner.Kill()
	})

	arrived := make(map[string]int)
	testwait.Eventually(t, "all documents", func() bool {
		inbox, err := w.Emulator.Inbox(waitCtx(t), w.ana)
		w.must(err)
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
			t.Errorf("document %d arrived %d times", n, arrived[hex.EncodeToString(sum[:])])
		}
	}
	if len(arrived) != documents {
		t.Errorf("%d files arrived, want %d", len(arrived), documents)
	}
	left, err := filepath.Glob(filepath.Join(w.Dir(), "*", "media-[0-9]*"))
	if err != nil || len(left) > 0 {
		t.Errorf("%v stay, %v", left, err)
	}
}

// takenBy returns how many files a node has open that have no name. They lie in its data directory, never in /tmp, which may be memory.
func takenBy(t *testing.T, data string, n *cluster.Node) (files int) {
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
