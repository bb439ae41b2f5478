package reconcile

import "github.com/prometheus/client_golang/prometheus"

// Metrics counts accounts handed over, accounts without an owner, and rows deleted. It also shows whether the cleanup keeps up.
type Metrics struct {
	moved   prometheus.Counter
	unowned prometheus.Gauge
	cleaned *prometheus.CounterVec // by table
	behind  *prometheus.GaugeVec   // by table
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		moved: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_clientes_moved_total", Help: "Accounts that this node handed over to their assigned node."}),
		unowned: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_clientes_unowned",
			Help: "Accounts that should be running but have no owner. Every node reports the cluster total, so use max()."}),
		cleaned: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_cleaned_rows_total",
			Help: "Expired or unused database rows that this node deleted, by table."}, []string{"table"}),
		behind: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_cleanup_behind_seconds",
			Help: "How long the cleanup of a table has been behind its schedule. One node cleans, and the others report 0."}, []string{"table"}),
	}
	r.MustRegister(m.moved, m.unowned, m.cleaned, m.behind)
	return m
}
