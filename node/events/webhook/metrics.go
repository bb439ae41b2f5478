package webhook

import (
	"context"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"
)

type metrics struct {
	delivered        prometheus.Counter
	deliveryFailures prometheus.Counter // failed calls in the deliveryLane
	logFailures      prometheus.Counter // failed calls in the logLane
	liveFailures     prometheus.Counter // transient events that were dropped
	dead             prometheus.Counter
}

func newMetrics(r prometheus.Registerer, d *Dispatcher) *metrics {
	failures := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "session_manager_webhook_failures_total",
		Help: "Failed webhook requests, by kind: endpoint (in-order delivery), event (deferred retry) or passing (live event).",
	}, []string{"kind"})
	m := &metrics{
		delivered: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_webhook_delivered_total", Help: "Events delivered to webhooks."}),
		dead: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_webhook_dead_total", Help: "Webhook events that became dead letters."}),
		deliveryFailures: failures.WithLabelValues("event"),
		logFailures:      failures.WithLabelValues("endpoint"),
		liveFailures:     failures.WithLabelValues("passing"),
	}
	r.MustRegister(failures, m.delivered, m.dead,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "session_manager_webhook_lag_seconds", Help: "Age of the oldest undelivered webhook event on this node.",
		}, func() float64 { return d.lag().Seconds() }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "session_manager_webhooks_disabled",
			Help: "Webhooks in the whole cluster that were disabled because their endpoint returned 410, plus this node's damaged ones.",
		}, func() float64 { return float64(d.countDisabled()) }))
	return m
}

// countDisabled returns how many webhooks were disabled because their endpoint is gone.
func (d *Dispatcher) countDisabled() (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, h := range d.hooks.byID {
		if h.IsGone() {
			n++
		}
	}
	for c, gone := range d.gone {
		if d.hooks.byAccount[c] == nil {
			n += gone
		}
	}
	return n
}

// watchGone keeps the counts of the other nodes' disabled webhooks current, until ctx ends.
func (d *Dispatcher) watchGone(ctx context.Context) {
	for ; ctx.Err() == nil; sleep(ctx, refreshInterval) {
		gone, err := d.registry.store.CountGone(ctx)
		if err == nil {
			d.mu.Lock()
			d.gone = gone
			d.mu.Unlock()
		} else if ctx.Err() == nil {
			d.throttle.Log(d.log, slog.LevelWarn, "counting disabled webhooks failed; retrying", err)
		}
	}
}
