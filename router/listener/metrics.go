package listener

import "github.com/prometheus/client_golang/prometheus"

// Metrics counts failed accepts, rejections and evictions per port. A nil *Metrics counts nothing.
type Metrics struct {
	registry   prometheus.Registerer
	failures   *prometheus.CounterVec
	rejections *prometheus.CounterVec
	evictions  *prometheus.CounterVec
}

// NewMetrics registers the metrics with r.
func NewMetrics(r prometheus.Registerer) *Metrics {
	counter := func(name, help string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "session_manager_" + name, Help: help}, []string{"port"})
	}
	m := &Metrics{
		registry:   r,
		failures:   counter("accept_failures_total", "Failures to accept a connection, usually for lack of file descriptors."),
		rejections: counter("connections_refused_total", "Connections rejected because their source address had reached its limit."),
		evictions:  counter("connections_made_room_total", "Idle connections closed to make room for new ones."),
	}
	r.MustRegister(m.failures, m.rejections, m.evictions)
	return m
}

func (m *Metrics) watch(l *Listener) {
	if m == nil {
		return
	}
	labels := prometheus.Labels{"port": l.port}
	m.registry.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "session_manager_connections", Help: "Open connections, by port.", ConstLabels: labels,
		}, func() float64 {
			l.mu.Lock()
			defer l.mu.Unlock()
			return float64(len(l.conns))
		}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "session_manager_connections_most", Help: "Maximum number of connections, by port. 0 means unlimited.", ConstLabels: labels,
		}, func() float64 { return float64(l.limits.Max) }))
}

func (m *Metrics) failed(port string) {
	if m != nil {
		m.failures.WithLabelValues(port).Inc()
	}
}

func (m *Metrics) rejected(port string) {
	if m != nil {
		m.rejections.WithLabelValues(port).Inc()
	}
}

func (m *Metrics) evicted(port string) {
	if m != nil {
		m.evictions.WithLabelValues(port).Inc()
	}
}
