package router

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/lib/fair"
	"session-manager/router/call"
	"session-manager/router/internal/edge"
)

type metrics struct {
	requests *prometheus.CounterVec // by route and status
	duration *prometheus.HistogramVec
	panics   prometheus.Counter
	// peerAuthFailures counts connections and requests between nodes that either side rejected.
	peerAuthFailures prometheus.Counter

	callers, nodes map[*call.Action]series // the nil key is for requests that match no route
	attempts       [numTargets][numOutcomes]prometheus.Counter
}

// series caches a route's most used metrics, so that requests don't look them up by label.
type series struct {
	name     string
	ok       prometheus.Counter // responses with status 200
	duration prometheus.Observer
}

// target is where an attempt at a request was made.
type target uint8

const (
	nowhere target = iota
	here
	atOwner
	atPlacement
	numTargets
)

func newMetrics(r prometheus.Registerer, waiting *fair.Pool) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_http_requests_total", Help: "HTTP requests, by route and status."}, []string{"route", "status"}),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "session_manager_http_request_seconds", Help: "HTTP request duration, by route.",
			Buckets: []float64{.0005, .002, .01, .05, .2, 1, 5, 25}}, []string{"route"}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_http_panics_total", Help: "Panics that were recovered and affected only one request."}),
		peerAuthFailures: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_peers_refused_total",
			Help: "Requests between nodes that failed authentication, usually because the cluster secrets differ."}),
		callers: make(map[*call.Action]series), nodes: make(map[*call.Action]series),
	}
	attempts := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "session_manager_route_attempts_total",
		Help: "Attempts to route a request to an account's owner, by destination and outcome."}, []string{"where", "outcome"})
	for w, name := range [numTargets]string{"nowhere", "here", "owner", "placement"} {
		for o, outcomeName := range [numOutcomes]string{"answered", "not_started", "broken", "timed_out"} {
			m.attempts[w][o] = attempts.WithLabelValues(name, outcomeName)
		}
	}
	r.MustRegister(m.requests, m.duration, attempts, m.panics, m.peerAuthFailures, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_requests_waiting", Help: "Requests waiting for their account to get an owner.",
	}, func() float64 { return float64(waiting.InUse()) }))
	return m
}

// addActions creates the series for all actions of a route table.
func (m *metrics) addActions(list []call.Action) {
	newSeries := func(name string) series {
		return series{name, m.requests.WithLabelValues(name, "200"), m.duration.WithLabelValues(name)}
	}
	m.callers[nil], m.callers[edge.Malformed] = newSeries("other"), newSeries(edge.Malformed.Name)
	for i := range list {
		a := &list[i]
		if m.callers[a] = newSeries(a.Name); a.Owner != nil {
			m.nodes[a] = newSeries("peer-" + a.Name)
		}
	}
}

// served records a response to a caller.
func (m *metrics) served(a *call.Action, status int, elapsed time.Duration) {
	m.observe(m.callers[a], status, elapsed)
}

func (m *metrics) observe(s series, status int, elapsed time.Duration) {
	if status == http.StatusOK {
		s.ok.Inc()
	} else {
		m.requests.WithLabelValues(s.name, strconv.Itoa(status)).Inc()
	}
	s.duration.Observe(elapsed.Seconds())
}
