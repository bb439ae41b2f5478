// Package metrics defines the Prometheus metrics that the parts of a session update.
package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/session/webversion"
)

// Metrics holds the Prometheus metrics of all sessions of a node.
type Metrics struct {
	States              *prometheus.GaugeVec
	Logins              prometheus.Counter
	Sends               *prometheus.CounterVec // by outcome
	Rejections          *prometheus.CounterVec // by WhatsApp's code
	Incoming            *prometheus.CounterVec // by outcome
	Retries, Unanswered prometheus.Counter
	SlowStops           prometheus.Counter
	Panics              prometheus.Counter
	Warnings            prometheus.Counter
	UnknownStanzas      prometheus.Counter
	Rests               prometheus.Counter
	Restrictions        *prometheus.CounterVec // by WhatsApp's code
	Reachable           prometheus.Gauge
	Conversions         *prometheus.CounterVec // by outcome
	ConversionsWaiting  prometheus.Gauge
}

// The outcomes of a conversion.
const (
	ConversionDone    = "converted"
	ConversionFailed  = "failed"
	ConversionSkipped = "skipped" // an MP4 couldn't be converted, and was sent as it is
)

// New registers the metrics. The counter of sends starts with a series for each of sendOutcomes.
func New(r prometheus.Registerer, sendOutcomes []string) *Metrics {
	m := &Metrics{
		States: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "session_manager_sessions", Help: "Accounts running on this node, by state."}, []string{"state"}),
		Logins: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_logins_total", Help: "Successful logins to WhatsApp."}),
		Sends: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_sends_total", Help: "Attempts to send a message, by outcome."}, []string{"outcome"}),
		Rejections: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_send_refusals_total", Help: "Messages that WhatsApp rejected, by WhatsApp's error code."}, []string{"code"}),
		Incoming: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_incoming_total",
			Help: "Messages, calls and other notifications received from WhatsApp, by outcome."}, []string{"outcome"}),
		Retries: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_retries_total", Help: "Requests from recipients to resend a message that they could not decrypt."}),
		Unanswered: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_retries_unanswered_total",
			Help: "Resend requests that could not be fulfilled. The message stays unreadable unless the recipient asks again."}),
		SlowStops: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_slow_stops_total", Help: "Sessions that exceeded their shutdown deadline."}),
		Panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_session_panics_total", Help: "Panics that were recovered and affected only one account."}),
		Warnings: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_whatsmeow_warnings_total",
			Help: "Warnings of the WhatsApp library. A lasting rise on all nodes suggests that WhatsApp has changed its protocol."}),
		UnknownStanzas: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_unknown_stanzas_total", Help: "Stanzas from WhatsApp with a tag that this release doesn't know."}),
		Rests: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_crash_rests_total",
			Help: "Accounts that were paused because data sent to them had crashed a node."}),
		Restrictions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_restrictions_total",
			Help: "Permanent bans and locks of accounts, by WhatsApp's error code."}, []string{"code"}),
		Reachable: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_whatsapp_reachable", Help: "0 if the last attempt to connect to WhatsApp failed, otherwise 1."}),
		Conversions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_conversions_total",
			Help: "Files given to ffmpeg, by outcome: converted, failed, or skipped (a file that was sent as it is)."}, []string{"outcome"}),
		ConversionsWaiting: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "session_manager_conversions_waiting", Help: "Files that are waiting for their turn to be converted."}),
	}
	for _, label := range []string{ConversionDone, ConversionFailed, ConversionSkipped} {
		m.Conversions.WithLabelValues(label)
	}
	m.Reachable.Set(1)
	for _, label := range sendOutcomes { // increase() would miss the first send of a series that starts at 1
		m.Sends.WithLabelValues(label)
	}
	r.MustRegister(m.States, m.Logins, m.Sends, m.Rejections, m.Incoming, m.Retries, m.Unanswered, m.UnknownStanzas,
		m.SlowStops, m.Panics, m.Warnings, m.Rests, m.Restrictions, m.Reachable, m.Conversions, m.ConversionsWaiting)
	return m
}

// WatchOutdated registers the gauge of accounts that are waiting for a newer version of WhatsApp Web.
func (m *Metrics) WatchOutdated(r prometheus.Registerer, v *webversion.Keeper) {
	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_sessions_outdated",
		Help: "Accounts that cannot log in because WhatsApp rejects this node's WhatsApp Web version (405).",
	}, func() float64 { return float64(v.Waiting()) }))
}

// StateChanged updates the gauge of sessions by state. "" means that the session doesn't exist.
func (m *Metrics) StateChanged(from, to account.State) {
	if from != "" {
		m.States.WithLabelValues(string(from)).Dec()
	}
	if to != "" {
		m.States.WithLabelValues(string(to)).Inc()
	}
}
