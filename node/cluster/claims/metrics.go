package claims

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// metrics counts the accounts that were acquired, released or rejected, and failed acquisitions.
type metrics struct {
	acquired         prometheus.Counter
	released         *prometheus.CounterVec // by cause
	unpairedRejected prometheus.Counter
	failures         *prometheus.CounterVec // by "store" or "etcd"
}

func newMetrics(r prometheus.Registerer, k *Keeper) *metrics {
	m := &metrics{
		acquired: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_clientes_acquired_total", Help: "Clientes that this node became the owner of."}),
		released: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_clientes_released_total", Help: "Clientes that this node gave up, by cause."}, []string{"cause"}),
		unpairedRejected: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_unpaired_refused_total",
			Help: "Requests for a cliente that is not paired which were refused, as this node has as many of them as it may."}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_takes_refused_total",
			Help: "Clientes that this node tried to take and could not, by what kept it from it: store or etcd. /readyz says why.",
		}, []string{"by"}),
	}
	r.MustRegister(m.acquired, m.released, m.unpairedRejected, m.failures)
	for _, g := range []struct {
		name, help string
		value      func() int
	}{
		{"clientes_kept", "Clientes that this node owns, is about to own or is giving up.", k.Count},
		{"clientes_most", "Clientes that this node may keep, by its limit of open files; 0: any number.", k.MaxAccounts},
		{"start_queue", "Clientes that wait to be started here.", k.Queued},
		{"clientes_unpaired", "Clientes here that are not known to be paired; --max-unpaired bounds them.", k.countUnpaired},
		{"riding", "1 while only the store vouches for this node's sessions.", func() int {
			if k.OnHeartbeats() {
				return 1
			}
			return 0
		}},
	} {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "session_manager_" + g.name, Help: g.help},
			func() float64 { return float64(g.value()) }))
	}
	return m
}

func causeLabel(cause error) string {
	for _, c := range []struct {
		err   error
		label string
	}{
		{ownership.ErrFenced, "fenced"},
		{ownership.ErrLeaseLost, "lease_lost"},
		{ownership.ErrDraining, "drain"},
		{ownership.ErrHandedOver, "handed_over"},
		{ownership.ErrNotOwner, "not_owner"},
		{account.ErrPairingExpired, "pairing_expired"},
		{errUnpairedIdle, "unasked"},
		{ownership.ErrReleased, "released"},
	} {
		if errors.Is(cause, c.err) {
			return c.label
		}
	}
	return "session_failed"
}
