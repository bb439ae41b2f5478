package sse

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/events"
)

// Metrics counts streamed events and open streams.
type Metrics struct {
	events prometheus.Counter

	mu      sync.Mutex // guards readers
	readers map[*events.Reader]struct{}
}

// NewMetrics registers the metrics with r. open returns the number of connections with a stream.
func NewMetrics(r prometheus.Registerer, open func() int) *Metrics {
	m := &Metrics{readers: make(map[*events.Reader]struct{}), events: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "session_manager_streamed_events_total", Help: "Events written to event streams."})}
	r.MustRegister(m.events, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_event_streams", Help: "Open event streams to clients of this node.",
	}, func() float64 { return float64(open()) }), prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_event_streams_behind",
		Help: "Event streams that are catching up from the database, because the client is slow or has reconnected.",
	}, func() float64 { return float64(m.behind()) }))
	return m
}

func (m *Metrics) sent(n int) { m.events.Add(float64(n)) }

func (m *Metrics) follow(r *events.Reader) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.readers[r] = struct{}{}
}

func (m *Metrics) leave(r *events.Reader) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.readers, r)
}

func (m *Metrics) behind() (n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for r := range m.readers {
		if r.Behind() {
			n++
		}
	}
	return n
}
