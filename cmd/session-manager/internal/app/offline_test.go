package app

import (
	"context"
	"maps"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/router/api"
)

type fakeLister []api.Account

func (all fakeLister) list(context.Context) ([]api.Account, error) { return all, nil }

// gauges returns the values of a metric by its only label.
func gauges(t *testing.T, r *prometheus.Registry, name string) map[string]int {
	t.Helper()
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := make(map[string]int)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name {
				values[m.GetLabel()[0].GetValue()] = int(m.GetGauge().GetValue())
			}
		}
	}
	return values
}

func TestOfflineAccountsAreCounted(t *testing.T) {
	isResponsible, registry, all := true, prometheus.NewRegistry(), fakeLister(nil)
	for _, days := range []int{0, 3, 13, 29, 0, 29} {
		info := api.Account{}
		if days > 0 {
			info.OfflineSince = time.Now().Add(-time.Duration(days)*24*time.Hour - time.Minute)
		}
		all = append(all, info)
	}
	o := newOfflineCounter(registry, all.list, func() bool { return isResponsible })
	o.update(t.Context())
	const name = "session_manager_offline_accounts"
	if got, want := gauges(t, registry, name), map[string]int{"1": 4, "7": 3, "12": 3, "20": 2, "27": 2}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	isResponsible = false // another node counts them now
	o.update(t.Context())
	if got, want := gauges(t, registry, name), map[string]int{"1": 0, "7": 0, "12": 0, "20": 0, "27": 0}; !maps.Equal(got, want) {
		t.Errorf("on a node that isn't responsible: got %v, want zeros", got)
	}
}

// Unlinked and banned accounts are counted until they are paired again. Accounts that a caller logged out or stopped
// are not counted.
func TestAccountsToPairAreCounted(t *testing.T) {
	registry, removed := prometheus.NewRegistry(), account.ErrorInfo{Code: "LOGGED_OUT", Message: "the phone removed this device"}
	all := fakeLister{
		{Snapshot: account.Snapshot{State: account.DisconnectedLogout, Unlinked: removed}},
		{Snapshot: account.Snapshot{State: account.QRRequired, Unlinked: removed}},
		{Snapshot: account.Snapshot{Stopped: true, Unlinked: removed}},
		{Snapshot: account.Snapshot{State: account.DisconnectedLogout, Unlinked: account.LoggedOut}},
		{Snapshot: account.Snapshot{State: account.DisconnectedBanned, Restriction: account.Restriction{Code: 406}}},
		{Snapshot: account.Snapshot{Stopped: true, Restriction: account.Restriction{Code: 406}}},
		{Snapshot: account.Snapshot{State: account.Ready}},
	}
	newOfflineCounter(registry, all.list, func() bool { return true }).update(t.Context())
	got := gauges(t, registry, "session_manager_accounts_to_pair")
	if want := map[string]int{whyUnlinked: 2, whyBanned: 1}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
