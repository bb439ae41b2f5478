package outbox

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"session-manager/node/account"
)

type metrics struct {
	sent, failed, postponed, held prometheus.Counter
	expired                       prometheus.Counter
	delay                         prometheus.Histogram
	stuck                         prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	with := promauto.With(r)
	attempts := with.NewCounterVec(prometheus.CounterOpts{
		Name: "session_manager_outbox_attempts_total",
		Help: "Attempts to send an outbox item, by outcome: sent, failed, postponed (retried later) or held (by a limit on new chats).",
	}, []string{"outcome"})
	return &metrics{
		sent: attempts.WithLabelValues("sent"), failed: attempts.WithLabelValues("failed"),
		postponed: attempts.WithLabelValues("postponed"), held: attempts.WithLabelValues("held"),
		expired: with.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_outbox_expired_total", Help: "Outbox items that expired, or were given up after their last retry.",
		}),
		delay: with.NewHistogram(prometheus.HistogramOpts{
			Name:    "session_manager_outbox_delay_seconds",
			Help:    "Time from an outbox item's send_at until WhatsApp has acknowledged it, including the pace and the sending hours.",
			Buckets: []float64{0.1, 0.5, 1, 5, 30, 60, 300, 900, 3600, 4 * 3600, 24 * 3600},
		}),
		stuck: with.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_outbox_stuck_accounts",
			Help: "Accounts whose due outbox items no node has been able to work on for 5 minutes. Every node counts the whole cluster.",
		}),
	}
}

// count records the result of an attempt that ended some time after the item's send_at.
func (m *metrics) count(r account.OutboxResult, delay time.Duration) {
	switch {
	case r.State == account.OutboxSent:
		m.sent.Inc()
		m.delay.Observe(delay.Seconds())
	case r.State == account.OutboxFailed:
		m.failed.Inc()
	case r.Held:
		m.held.Inc()
	default:
		m.postponed.Inc()
	}
}
