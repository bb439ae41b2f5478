package liveness

import (
	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/health"
)

// Metrics counts renewals and losses of this node's lease.
type Metrics struct {
	renewals   *prometheus.CounterVec // by outcome
	leasesLost prometheus.Counter
	polls      *prometheus.CounterVec // by outcome
	failovers  prometheus.Counter
	cutOff     *prometheus.GaugeVec // by what this node lacks
	findings   *prometheus.GaugeVec // by check
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		renewals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_lease_renewals_total", Help: "Attempts to renew this node's etcd lease, by outcome."}, []string{"outcome"}),
		leasesLost: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_leases_lost_total", Help: "Leases that this node lost unexpectedly."}),
		polls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_store_polls_total",
			Help: "Attempts to extend the lease through the database because etcd did not renew it in time, by outcome."}, []string{"outcome"}),
		failovers: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_store_failovers_total", Help: "Database failovers that disconnected this node's accounts."}),
		cutOff: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_cut_off",
			Help: "1 if this node cannot reach the database or WhatsApp and has left its accounts to other nodes, otherwise 0."}, []string{"from"}),
		findings: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_health_check_failing",
			Help: "1 if this node fails the health check, otherwise 0. The findings in /cluster have the cause."}, []string{"check"}),
	}
	r.MustRegister(m.renewals, m.leasesLost, m.polls, m.failovers, m.cutOff, m.findings)
	m.setVerdict(health.Verdict{})
	return m
}

func (m *Metrics) setVerdict(v health.Verdict) {
	set := func(gauge *prometheus.GaugeVec, check health.Check, applies bool) {
		value := 0.0
		if applies && v.Fails(string(check)) {
			value = 1
		}
		gauge.WithLabelValues(string(check)).Set(value)
	}

	for _, check := range health.Checks() {
		set(m.findings, check, true)
	}
	set(m.cutOff, health.Store, v.IsCutOff)
	set(m.cutOff, health.WhatsApp, v.IsCutOff)
}
