package app

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/codes"
)

func TestAbandonedPairingDoesNotHideAnUnlink(t *testing.T) {
	removed := account.ErrorInfo{Code: codes.LoggedOut.Name, Message: "the phone removed this device"}
	for _, c := range []struct {
		last account.Snapshot
		want account.ErrorInfo
	}{
		{account.Snapshot{State: account.QRRequired}, account.Interrupted},
		{account.Snapshot{State: account.QRRequired, Unlinked: removed, LastPhone: "+549"}, removed},
		{account.Snapshot{State: account.QRRequired, Unlinked: removed, Pairing: account.Pairing{Method: account.ByPhoneCode}}, removed},
		{account.Snapshot{State: account.DisconnectedLogout, Unlinked: removed, LastPhone: "+549"}, removed},
	} {
		if got := withoutSession(&c.last); got.Problem() != c.want || got.LastPhone != c.last.LastPhone {
			t.Errorf("after %+v: error %+v, number %q", c.last, got.Problem(), got.LastPhone)
		}
	}
}

func TestAccountWithoutASessionAgreesWithOverviewAndMetrics(t *testing.T) {
	removed := account.ErrorInfo{Code: codes.LoggedOut.Name, Message: "the phone removed this device"}
	unlinked := func(why account.ErrorInfo) account.Record {
		return account.Record{Last: account.Snapshot{State: account.QRRequired, Unlinked: why, LastPhone: "+549"}}
	}
	for name, c := range map[string]struct {
		record account.Record
		state  account.State
		toLink int
	}{
		"unlinked":           {unlinked(removed), account.DisconnectedLogout, 1},
		"logged out":         {unlinked(account.LoggedOut), account.DisconnectedLogout, 0},
		"unconfirmed logout": {unlinked(account.ErrorInfo{Code: codes.LogoutNotConfirmed.Name}), account.DisconnectedLogout, 0},
		"rejected":           {unlinked(account.ErrorInfo{Code: codes.LoginRefused.Name}), account.AuthFailure, 1},
		"unlinked, stopped":  {account.Record{Last: unlinked(removed).Last, Desired: account.Stopped}, account.NotInitialized, 0},
		"connected":          {account.Record{Phone: "+549", Last: account.Snapshot{State: account.Ready}}, account.Reconnecting, 0},
		"temporary ban": {
			account.Record{Phone: "+549", Last: account.Snapshot{State: account.DisconnectedBanned}}, account.DisconnectedBanned, 0,
		},
	} {
		info := accountLister{view: new(etcd.View)}.describe(&c.record)
		overview := account.Overview{States: make(map[account.State]int)}
		addToOverview(&overview, &info, time.Time{})
		registry := prometheus.NewRegistry()
		newOfflineCounter(registry, fakeLister{info}.list, func() bool { return true }).update(t.Context())

		gauge := gauges(t, registry, "session_manager_accounts_to_pair")[whyUnlinked]
		if listed := len(overview.Unlinked.Items); overview.States[c.state] != 1 || listed != c.toLink || gauge != c.toLink {
			t.Errorf("%s: got %s, %d listed and %d counted, want %s and %d", name, info.State, listed, gauge, c.state, c.toLink)
		}
	}
}
