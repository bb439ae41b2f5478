package reconcile

import "github.com/prometheus/client_golang/prometheus"

// Metrics counts accounts handed over, accounts without an owner, and rows deleted.
type Metrics struct {
	moved   prometheus.Counter
	unowned prometheus.Gauge
	cleaned *prometheus.CounterVec // by table
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		moved: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_clientes_moved_total", Help: "Clientes that this node handed over to where they should be."}),
		unowned: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_clientes_unowned",
			Help: "Clientes that should run and have no owner. Each node counts those of the whole cluster, so take the maximum."}),
		cleaned: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_cleaned_rows_total",
			Help: "Rows that this node deleted from the store since nobody needs them any more, by table."}, []string{"table"}),
	}
	r.MustRegister(m.moved, m.unowned, m.cleaned)
	return m
}
