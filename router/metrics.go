package router

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/router/call"
	"session-manager/router/internal/edge"
	"session-manager/router/internal/quota"
)

type metrics struct {
	requests *prometheus.CounterVec // by route and status
	duration *prometheus.HistogramVec
	panics   prometheus.Counter
	// strangers are connections and requests between nodes that one side refused.
	strangers prometheus.Counter

	callers, nodes map[*call.Action]series // nil: no action
	attempts       [wheres][outcomes]prometheus.Counter
}

// series are what nearly every request counts, looked up by its labels once.
type series struct {
	name string
	good prometheus.Counter // with status 200
	took prometheus.Observer
}

// where is where an attempt at a request was made.
type where uint8

const (
	nowhere where = iota
	here
	atOwner
	atPlacement
	wheres
)

func newMetrics(r prometheus.Registerer, waiting *quota.Shares) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_http_requests_total", Help: "Requests served, by route and status."}, []string{"route", "status"}),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "session_manager_http_request_seconds", Help: "Time from a request to its answer, by route.",
			Buckets: []float64{.0005, .002, .01, .05, .2, 1, 5, 25}}, []string{"route"}),
		panics: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_http_panics_total", Help: "Panics that were kept within one request."}),
		strangers: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_peers_refused_total",
			Help: "Requests at the peer port, or to another node's, whose other side did not prove to be a node of this cluster."}),
		callers: make(map[*call.Action]series), nodes: make(map[*call.Action]series),
	}
	attempts := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "session_manager_route_attempts_total",
		Help: "Attempts at requests of clientes, by where and outcome."}, []string{"where", "outcome"})
	for w, name := range [wheres]string{"nowhere", "here", "owner", "placement"} {
		for o, ended := range [outcomes]string{"answered", "not_started", "broken", "timed_out"} {
			m.attempts[w][o] = attempts.WithLabelValues(name, ended)
		}
	}
	r.MustRegister(m.requests, m.duration, attempts, m.panics, m.strangers, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_requests_waiting", Help: "Requests that wait for a cliente's owner.",
	}, func() float64 { return float64(waiting.Load()) }))
	return m
}

// know makes the series of all actions of a table.
func (m *metrics) know(list []call.Action) {
	of := func(name string) series {
		return series{name, m.requests.WithLabelValues(name, "200"), m.duration.WithLabelValues(name)}
	}
	m.callers[nil], m.callers[edge.Malformed] = of("other"), of(edge.Malformed.Name)
	for i := range list {
		a := &list[i]
		if m.callers[a] = of(a.Name); a.Owner != nil {
			m.nodes[a] = of("peer-" + a.Name)
		}
	}
}

// served counts an answer to a caller.
func (m *metrics) served(a *call.Action, status int, took time.Duration) {
	m.count(m.callers[a], status, took)
}

func (m *metrics) count(s series, status int, took time.Duration) {
	if status == http.StatusOK {
		s.good.Inc()
	} else {
		m.requests.WithLabelValues(s.name, strconv.Itoa(status)).Inc()
	}
	s.took.Observe(took.Seconds())
}
