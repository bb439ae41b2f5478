package app

import (
	"context"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/api"
)

const (
	// offlineEvery is between two counts of accounts that are offline, which matter by days.
	offlineEvery = 10 * time.Minute
	// offlineFirst is before the first one: the ring is known by then, and accounts have found their owners.
	offlineFirst = time.Minute
	// offlineTimeout bounds one: ten thousand accounts take a second.
	offlineTimeout = time.Minute
)

// offlineDays are the ages by which they are counted: the phone's limit is 14 days, the device's 30.
var offlineDays = []int{1, 7, 12, 20, 27}

// Values of the label why: what has ended an account's pairing.
const (
	whyUnlinked = "unlinked" // by its phone or by WhatsApp
	whyBanned   = "banned"   // or locked
)

// offline counts paired accounts that are not connected to WhatsApp, stopped ones above all, so that they can be started before WhatsApp
// unlinks them, and accounts that must be paired again though no order has logged them out. Nobody may own those, so the store is asked: by
// one node, where the ring places cliente 0, as for Retention. The others report 0, so that a sum is right.
type offline struct {
	accounts func() api.Sessions
	isMine   func() bool
	count    *prometheus.GaugeVec // by days
	ended    *prometheus.GaugeVec // by why
}

func newOffline(r prometheus.Registerer, accounts func() api.Sessions, isMine func() bool) *offline {
	o := &offline{accounts: accounts, isMine: isMine, count: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "session_manager_offline_accounts",
		Help: "Paired accounts that have not been connected to WhatsApp for so many days. It unlinks them after 30. One node reports them.",
	}, []string{"days"}), ended: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "session_manager_accounts_to_pair",
		Help: "Accounts that must be paired again, as they were unlinked, or banned or locked. One node reports them.",
	}, []string{"why"})}
	o.set(make([]int, len(offlineDays)), 0, 0)
	r.MustRegister(o.count, o.ended)
	return o
}

// Run counts until ctx ends.
func (o *offline) Run(ctx context.Context) {
	timer := time.NewTimer(offlineFirst)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		o.look(ctx)
		timer.Reset(offlineEvery)
	}
}

// look counts them once. The last count stays where the store does not answer.
func (o *offline) look(ctx context.Context) {
	counts, unlinked, banned := make([]int, len(offlineDays)), 0, 0
	if o.isMine() {
		ctx, cancel := context.WithTimeout(ctx, offlineTimeout)
		defer cancel()
		now := time.Now()
		add := func(a *api.Account) bool {
			for i, days := range offlineDays {
				if !a.OfflineSince.IsZero() && now.Sub(a.OfflineSince) >= time.Duration(days)*24*time.Hour {
					counts[i]++
				}
			}
			switch {
			case a.Restriction.Code != 0:
				banned++
			case a.Unlinked.Code == account.LoggedOut.Code && a.Unlinked != account.LoggedOut && !a.Stopped:
				unlinked++
			}
			return false
		}
		for after, more := ownership.Cliente(0), true; more; more = after != 0 {
			var err error
			if _, after, err = o.accounts().List(ctx, after, readAtOnce, add); err != nil {
				return
			}
		}
	}
	o.set(counts, unlinked, banned)
}

func (o *offline) set(counts []int, unlinked, banned int) {
	for i, days := range offlineDays {
		o.count.WithLabelValues(strconv.Itoa(days)).Set(float64(counts[i]))
	}
	o.ended.WithLabelValues(whyUnlinked).Set(float64(unlinked))
	o.ended.WithLabelValues(whyBanned).Set(float64(banned))
}
