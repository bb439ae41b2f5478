package webhook

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

// generatedLog creates its events on each read, so that the test measures the dispatcher's memory and not its own.
type generatedLog struct{ last int64 }

func (l generatedLog) Events(_ context.Context, after int64, limit int) (events []account.Event, err error) {
	for n := after + 1; n <= l.last && len(events) < limit; n++ {
		events = append(events, account.Event{
			ID: fmt.Sprintf("evt_%d", n), Sequence: n, Name: "message", At: time.Now(), StoredAt: time.Now(),
			Payload: []byte(`{"type":"text","text":"` + strings.Repeat("x", 500) + `"}`),
		})
	}
	return events, nil
}

// deliverBacklog delivers a backlog over the loopback network. It returns the duration and the peak growth of the heap in bytes.
func deliverBacklog(tb testing.TB, accounts int, each int64) (took time.Duration, heap uint64) {
	var got atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		got.Add(1)
	}))
	defer server.Close()
	s := newFakeStore()
	s.webhooks["wh_1"] = account.Webhook{ID: "wh_1", URL: server.URL, Events: []string{"*"}, Secret: newSecret(), Enabled: true}
	dispatcher := New(Config{
		Deliveries: s, Registry: NewRegistry(s, s, s.publish, slog.New(slog.DiscardHandler)), Metrics: prometheus.NewRegistry(),
		Transport: NewTransport(netguard.New(true), 512), Log: slog.New(slog.DiscardHandler),
	})
	var before, now runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	start := time.Now()
	go func() {
		defer close(done)
		dispatcher.Run(ctx)
	}()
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	for c := range accounts {
		p := dispatcher.Own(ownership.NewHold(context.Background(), ownership.Cliente(c+1), ownership.Token{Generation: 1, Revision: 1}, lease))
		p.Attach(generatedLog{each})
		p.Advance(each)
	}
	for got.Load() < int64(accounts)*each {
		runtime.ReadMemStats(&now)
		heap = max(heap, now.HeapInuse-min(now.HeapInuse, before.HeapInuse))
		time.Sleep(20 * time.Millisecond)
		if time.Since(start) > 10*time.Minute {
			tb.Fatalf("delivered only %d events in 10 minutes", got.Load())
		}
	}
	took = time.Since(start)
	stop()
	<-done
	return took, heap
}

func TestBacklogIsSmallInMemory(t *testing.T) {
	took, heap := deliverBacklog(t, 1000, 5)
	t.Logf("5,000 events of 1,000 accounts took %v and at most %d MB", took, heap>>20)
	if heap > 64<<20 {
		t.Errorf("the backlog used %d MB, want at most 64", heap>>20)
	}
}

// BenchmarkBacklog delivers 100,000 waiting events that belong to one account or to many.
func BenchmarkBacklog(b *testing.B) {
	for _, accounts := range []int{1, 100, 10_000} {
		b.Run(fmt.Sprintf("clientes=%d", accounts), func(b *testing.B) {
			for b.Loop() {
				took, heap := deliverBacklog(b, accounts, int64(100_000/accounts))
				b.ReportMetric(100_000/took.Seconds(), "events/s")
				b.ReportMetric(float64(heap>>20), "MB")
			}
		})
	}
}
