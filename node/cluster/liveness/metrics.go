package liveness

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
)

// Metrics counts renewals and losses of this node's lease.
type Metrics struct {
	renewals   *prometheus.CounterVec // by outcome
	leasesLost prometheus.Counter
	polls      *prometheus.CounterVec // by outcome
	failovers  prometheus.Counter
	cutOff     *prometheus.GaugeVec // by what this node lacks
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		renewals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_lease_renewals_total", Help: "Renewals of this node's lease, by outcome."}, []string{"outcome"}),
		leasesLost: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_leases_lost_total", Help: "Leases that ended before this node gave them back."}),
		polls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_store_polls_total",
			Help: "Polls of the store for its word while etcd's was about to end, by outcome."}, []string{"outcome"}),
		failovers: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_store_failovers_total", Help: "Failovers of the credential store that ended this node's sessions."}),
		cutOff: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_cut_off",
			Help: "1 while this node doesn't reach the store or WhatsApp, and other nodes run its accounts, as they do."}, []string{"from"}),
	}
	r.MustRegister(m.renewals, m.leasesLost, m.polls, m.failovers, m.cutOff)
	m.setCutOff(etcd.LacksNothing, false)
	return m
}

// setCutOff sets the gauge for each thing that a node may lack.
func (m *Metrics) setCutOff(lacks etcd.Lack, isCutOff bool) {
	for _, from := range []etcd.Lack{etcd.LacksStore, etcd.LacksWhatsApp} {
		value := 0.0
		if isCutOff && strings.Contains(string(lacks), string(from)) {
			value = 1
		}
		m.cutOff.WithLabelValues(string(from)).Set(value)
	}
}
