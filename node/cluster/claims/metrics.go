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
			Name: "session_manager_clientes_acquired_total", Help: "Accounts that this node acquired."}),
		released: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_clientes_released_total", Help: "Accounts that this node released, by cause."}, []string{"cause"}),
		unpairedRejected: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_unpaired_refused_total",
			Help: "Requests for unlinked accounts that were rejected because of --max-unpaired."}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "session_manager_takes_refused_total",
			Help: "Failed attempts to acquire an account, by the service that failed: store or etcd. /readyz has the cause.",
		}, []string{"by"}),
	}
	r.MustRegister(m.acquired, m.released, m.unpairedRejected, m.failures)
	for _, g := range []struct {
		name, help string
		value      func() int
	}{
		{"clientes_kept", "Accounts that this node owns, is acquiring or is releasing.", k.Count},
		{"clientes_most", "Maximum number of accounts, from --max-sessions or the open-file limit. 0 means unlimited.", k.MaxAccounts},
		{"start_queue", "Accounts waiting to start on this node.", k.Queued},
		{"clientes_unpaired", "Accounts on this node that are not known to be linked. Limited by --max-unpaired.", k.countUnpaired},
		{"riding", "1 if etcd is unreachable and this node relies on the database to keep its accounts, otherwise 0.", func() int {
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
