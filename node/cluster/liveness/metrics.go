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
