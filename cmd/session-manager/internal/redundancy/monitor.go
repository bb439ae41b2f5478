package redundancy

import (
	"context"
	"log/slog"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.mau.fi/util/ptr"

	"session-manager/node/lib/tick"
)

// The pause between checks doubles from minPause to maxPause. It starts over when the problems change, because a cluster that is starting
// or failing over soon changes again.
const (
	minPause = time.Second
	maxPause = 10 * time.Second
)

// Monitor keeps a node's Report current, logs its changes and exports it as metrics.
type Monitor struct {
	gather func(context.Context) Facts
	log    *slog.Logger
	latest atomic.Pointer[Report]

	survives prometheus.Gauge
	expected prometheus.Gauge
	problems *prometheus.GaugeVec
}

// NewMonitor returns a monitor that gets its facts from gather, which must limit its own duration.
func NewMonitor(gather func(context.Context) Facts, r prometheus.Registerer, log *slog.Logger) *Monitor {
	m := &Monitor{
		gather: gather,
		log:    log,
		survives: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_survives_machine_loss",
			Help: "1 if this node finds that the cluster can lose any one machine, 0 if it cannot, and NaN if that is unknown.",
		}),
		expected: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_redundancy_expected",
			Help: "1 if this node is part of a cluster whose database is set up for standbys, otherwise 0.",
		}),
		problems: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_redundancy_problems",
			Help: "Problems that reduce redundancy, by kind: nodes, etcd, database, asynchronous or primaries.",
		}, []string{"kind"}),
	}

	m.publish(Unknown())
	r.MustRegister(m.survives, m.expected, m.problems)
	return m
}

// Report returns the result of the latest check.
func (m *Monitor) Report() Report { return ptr.Val(m.latest.Load()) }

// Run checks the cluster until ctx is done. A single node on SQLite is checked once, because its report can't change.
func (m *Monitor) Run(ctx context.Context) {
	pause := minPause
	for {
		select { // the first pause lets this node join its cluster
		case <-ctx.Done():
			return
		case <-time.After(tick.Second().Within(pause)):
		}

		facts := m.gather(ctx)
		if ctx.Err() != nil {
			return
		}

		report := Assess(facts)
		pause = min(2*pause, maxPause)
		if previous := m.Report(); !slices.Equal(previous.Problems, report.Problems) {
			m.logChange(previous, report)
			pause = minPause
		}
		m.publish(report)

		if facts.Single && len(facts.Hosts) == 0 {
			return
		}
	}
}

// logChange logs the new problems. Where no redundancy is expected, it logs only those that endanger data.
func (m *Monitor) logChange(previous, report Report) {
	for _, p := range report.Problems {
		if !slices.Contains(previous.Problems, p) && (report.Expected || p.kind == kindAsynchronous || p.kind == kindPrimaries) {
			m.log.Warn("redundancy is reduced", "problem", p.text)
		}
	}
	if len(report.Problems) == 0 {
		m.log.Info("all redundancy problems are resolved")
	}
}

func (m *Monitor) publish(report Report) {
	survives := math.NaN()
	if report.Survives != nil {
		survives = gaugeValue(*report.Survives)
	}
	m.survives.Set(survives)
	m.expected.Set(gaugeValue(report.Expected))

	counts := map[string]float64{kindNodes: 0, kindEtcd: 0, kindDatabase: 0, kindAsynchronous: 0, kindPrimaries: 0}
	for _, p := range report.Problems {
		counts[p.kind]++
	}
	for kind, count := range counts {
		m.problems.WithLabelValues(kind).Set(count)
	}

	m.latest.Store(&report)
}

func gaugeValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
