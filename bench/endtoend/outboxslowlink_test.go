package endtoend_test

import (
	"bytes"
	"io"
	"net"
	"net/url"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
)

// slowLinkRate is the bandwidth of startSlowLink in bytes per second, in each direction: 64 Mbit/s.
const slowLinkRate = 8 << 20

// slowWriter limits its writes to slowLinkRate.
type slowWriter struct {
	io.Writer
	free time.Time // when the link has carried the bytes written so far
}

func (w *slowWriter) Write(b []byte) (int, error) {
	if idle := time.Now().Add(-100 * time.Millisecond); w.free.Before(idle) { // the slack makes up for late timers
		w.free = idle
	}
	w.free = w.free.Add(time.Duration(len(b)) * time.Second / slowLinkRate)
	time.Sleep(time.Until(w.free))
	return w.Writer.Write(b)
}

// startSlowLink forwards connections to target, and returns its own address. Its clients must disconnect before the test's cleanup.
func startSlowLink(t *testing.T, target string) string {
	t.Helper()
	listener, err := net.Listen("tcp", net.JoinHostPort(ports.Loopback, "0"))
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		wg.Wait()
	})
	forward := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(&slowWriter{Writer: to}, from)
	}
	wg.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil {
				_ = client.Close()
				continue
			}
			wg.Go(func() { forward(server, client) })
			wg.Go(func() { forward(client, server) })
		}
	})
	return listener.Addr().String()
}

// The largest upload takes longer to reach Postgres than a transaction may be idle.
func TestOutboxStoresALargeUploadOverASlowLink(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	postgres.Require(t)
	server, err := postgres.Start(testCtx(t), postgres.Options{Host: ports.Loopback})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	store, err := url.Parse(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	store.Host = startSlowLink(t, store.Host)
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Store: store.String()}).withOutbox()
	file := bytes.Repeat(document(0), 8)
	item := f.accepted(f.upload(f.node, "large", map[string]string{"to": f.ana, "type": "document"}, file))
	f.wantBytes(f.waitFile(f.waitItem(item.ID, "sent").MessageID), file)
}
