package app

import (
	"context"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/router/api"
)

const (
	// offlineCountInterval is how often offline accounts are counted. The thresholds are days, so this can be long.
	offlineCountInterval = 10 * time.Minute
	// offlineCountDelay postpones the first count until the ring is known and accounts have owners.
	offlineCountDelay = time.Minute
	// offlineCountTimeout limits one count.
	offlineCountTimeout = time.Minute
)

// offlineDays are the thresholds of the gauge. WhatsApp's limits are 14 days offline for the phone and 30 for a linked
// device.
var offlineDays = []int{1, 7, 12, 20, 27}

// These are the values of the label "why", the reason an account must be paired again.
const (
	whyUnlinked = "unlinked" // by its phone or by WhatsApp
	whyBanned   = "banned"   // or locked
)

// offlineCounter exports two gauges. One counts paired accounts that are not connected, mostly stopped ones, so that
// operators can start them before WhatsApp unlinks them. The other counts accounts that must be paired again although
// no caller logged them out.
//
// Such accounts may have no owner, so the counts come from the store. As with retention, only the node where the ring
// places account 0 does the work. The others report 0, so that the sum over all nodes is correct.
type offlineCounter struct {
	notReady      func(context.Context) ([]api.Account, error)
	isResponsible func() bool
	count         *prometheus.GaugeVec // by days offline
	toPair        *prometheus.GaugeVec // by reason
}

func newOfflineCounter(
	r prometheus.Registerer, notReady func(context.Context) ([]api.Account, error), isResponsible func() bool,
) *offlineCounter {
	o := &offlineCounter{notReady: notReady, isResponsible: isResponsible, count: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "session_manager_offline_accounts",
		Help: "Linked accounts offline for at least 1, 7, 12, 20 or 27 days. One node counts for the cluster, every 10 minutes.",
	}, []string{"days"}), toPair: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "session_manager_accounts_to_pair",
		Help: "Unlinked or banned accounts that must be linked again. One node counts for the cluster, every 10 minutes.",
	}, []string{"why"})}
	o.set(make([]int, len(offlineDays)), 0, 0)
	r.MustRegister(o.count, o.toPair)
	return o
}

// Run updates the gauges periodically until ctx is done.
func (o *offlineCounter) Run(ctx context.Context) {
	timer := time.NewTimer(offlineCountDelay)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		o.update(ctx)
		timer.Reset(offlineCountInterval)
	}
}

// update counts the accounts once. If the store fails, the gauges keep their values.
func (o *offlineCounter) update(ctx context.Context) {
	counts, unlinked, banned := make([]int, len(offlineDays)), 0, 0
	if o.isResponsible() {
		ctx, cancel := context.WithTimeout(ctx, offlineCountTimeout)
		defer cancel()
		accounts, err := o.notReady(ctx)
		if err != nil {
			return
		}
		now := time.Now()
		for _, a := range accounts {
			for i, days := range offlineDays {
				if !a.OfflineSince.IsZero() && now.Sub(a.OfflineSince) >= time.Duration(days)*24*time.Hour {
					counts[i]++
				}
			}
			switch {
			case a.Stopped:
			case a.Restriction.Code != 0:
				banned++
			case hasLostLink(&a):
				unlinked++
			}
		}
	}
	o.set(counts, unlinked, banned)
}

func (o *offlineCounter) set(counts []int, unlinked, banned int) {
	for i, days := range offlineDays {
		o.count.WithLabelValues(strconv.Itoa(days)).Set(float64(counts[i]))
	}
	o.toPair.WithLabelValues(whyUnlinked).Set(float64(unlinked))
	o.toPair.WithLabelValues(whyBanned).Set(float64(banned))
}

// notReadyAccounts returns the accounts that an offlineCounter may have to count.
func (a *app) notReadyAccounts(ctx context.Context) ([]api.Account, error) {
	entries, err := a.store.Accounts.NotReady(ctx)
	lister, accounts := a.accounts(), make([]api.Account, len(entries))
	for i := range entries {
		accounts[i] = lister.describe(&entries[i])
	}
	return accounts, err
}
