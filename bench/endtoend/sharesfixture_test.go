package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// The accounts of a sharesFixture: four that one key covers, and one of another tenant.
var greedyAccounts = []ownership.Cliente{51, 52, 53, 54}

const modestAccount = ownership.Cliente(55)

// sharesFixture is a cluster of two nodes in which one node owns the accounts of two tenants.
type sharesFixture struct {
	*fixture
	home, other *cluster.Node
	keys        map[ownership.Cliente]string
}

func startSharesFixture(t *testing.T, args ...string) *sharesFixture {
	t.Helper()
	keys := cluster.NewKeyFile(built.Dir(t), t.TempDir())
	makeKey := func(name, clientes string) string {
		key, err := keys.Add(t.Context(), name, clientes)
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	greedy := makeKey("greedy", "51,52,53,54")
	f := &sharesFixture{keys: map[ownership.Cliente]string{modestAccount: makeKey("modest", "55")}}
	for _, c := range greedyAccounts {
		f.keys[c] = greedy
	}
	args = append(args, "--api-keys-file", keys.Path, "--files-allow-private")
	f.fixture = &fixture{Cluster: startPrivate(t, cluster.Options{Nodes: 1, FewPrekeys: true, NodeArgs: args}), t: t}
	f.home, f.ana = f.Nodes()[0], f.addPhone("Ana")
	var pairings errgroup.Group
	ctx := testCtx(t)
	for c := range f.keys {
		pairings.Go(func() error {
			_, err := cluster.Pair(ctx, f.clientOf(c), f.Emulator, c, cluster.NumberOf(c))
			return err
		})
	}
	f.must(pairings.Wait())
	var err error
	f.other, err = f.AddNode(ctx) // accounts stay where they are, because tests disable rebalancing
	f.must(err)
	return f
}

// run runs a subtest, and stops the test if it fails, because its requests may then still hold their shares.
func (f *sharesFixture) run(name string, test func(f *sharesFixture)) {
	if !f.t.Run(name, func(t *testing.T) {
		sub := *f
		sub.fixture = &fixture{Cluster: f.Cluster, t: t, ana: f.ana}
		test(&sub)
	}) {
		f.t.FailNow()
	}
}

func (f *sharesFixture) clientOf(c ownership.Cliente) *cluster.Client {
	client := f.home.Client()
	client.APIKey = f.keys[c]
	return client
}

// post sends a request with an account's key, and returns the status and body of the response, or else the error.
func (f *sharesFixture) post(ctx context.Context, url string, c ownership.Cliente, contentType string, body io.Reader) string {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
	if err != nil {
		return err.Error()
	}
	request.Header = http.Header{"X-Cliente-Id": {c.String()}, "X-Api-Key": {f.keys[c]}, "Content-Type": {contentType}}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body) // a partial body fails the caller's comparison
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func (f *sharesFixture) documentAt(url string) object {
	return object{"to": f.ana, "type": "document", "file": object{"url": url}}
}

// sendJSON posts a body to /send.
func (f *sharesFixture) sendJSON(ctx context.Context, n *cluster.Node, c ownership.Cliente, body object) string {
	text, _ := json.Marshal(body) // can't fail for strings and maps
	return f.post(ctx, n.URL()+"/send", c, "application/json", bytes.NewReader(text))
}

// enqueue adds an item to an account's outbox, and returns a function that waits until the item matches.
func (f *sharesFixture) enqueue(c ownership.Cliente, body object) (wait func(what string, matches func(cluster.OutboxItem) bool)) {
	f.t.Helper()
	added, err := f.clientOf(c).EnqueueBody(waitCtx(f.t), c, body, "")
	f.must(err)
	return func(what string, matches func(cluster.OutboxItem) bool) {
		f.t.Helper()
		testwait.Eventually(f.t, what, func() bool {
			item, err := f.clientOf(c).OutboxItem(waitCtx(f.t), c, added.ID)
			return err == nil && matches(item)
		})
	}
}

// wantModestFilesSent checks that the other tenant can send a small file by URL, and another one with its request.
func (f *sharesFixture) wantModestFilesSent(n *cluster.Node, viaOutbox bool) {
	f.t.Helper()
	content := []byte("ten bytes: " + f.t.Name()) // differs in each test, because uploads are cached
	inline := object{"to": f.ana, "type": "document", "file": object{"data": append([]byte("other "), content...), "filename": "a.txt"}}
	for _, body := range []object{f.documentAt(f.serveFile(content)), inline} {
		if viaOutbox {
			f.enqueue(modestAccount, body)("the other tenant's item to be sent", func(i cluster.OutboxItem) bool { return i.State == "sent" })
		} else if got := f.sendJSON(waitCtx(f.t), n, modestAccount, body); !strings.HasPrefix(got, "200 ") {
			f.t.Fatalf("the other tenant's file: got %s, want 200", got)
		}
	}
}

// trickle writes the start of a file, and then just enough to avoid the node's timeouts, until ctx ends or a write fails.
func trickle(ctx context.Context, w io.Writer) {
	for chunk := make([]byte, 128<<10); ; chunk = chunk[:1<<10] {
		if _, err := w.Write(chunk); err != nil {
			return
		}
		if flusher, ok := w.(http.Flusher); ok {
			flusher.Flush()
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// slowHost serves files that don't end before finish is called. They are then truncated.
type slowHost struct {
	url            string
	started, ended atomic.Int64
	finish         func()
}

func startSlowHost(t *testing.T) *slowHost {
	ctx, finish := context.WithCancel(t.Context())
	h := &slowHost{finish: finish}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		h.started.Add(1)
		defer h.ended.Add(1)
		w.Header().Set("Content-Length", "1000000")
		trickle(ctx, w)
	}))
	t.Cleanup(server.Close)
	h.url = server.URL
	return h
}

// uploadSlowly posts a form whose file doesn't end before ctx does. The form is then truncated. It returns the result of post.
func (f *sharesFixture) uploadSlowly(ctx context.Context, url string, c ownership.Cliente) string {
	body, to := io.Pipe()
	defer body.Close()
	form := multipart.NewWriter(to)
	go func() {
		defer to.Close()
		if file, err := form.CreateFormFile("file", "a.bin"); err == nil {
			trickle(ctx, file)
		}
	}()
	return f.post(f.t.Context(), url, c, form.FormDataContentType(), body)
}
