package app

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/router/api"
)

func TestOverviewListsAccountsThatNeedAttention(t *testing.T) {
	t.Parallel()
	now := time.Now()
	byPhone := account.ErrorInfo{Code: account.LoggedOut.Code, Message: "unlinked on the phone"}
	type kinds struct{ counted, unlinked, restricted, offline int }
	for name, c := range map[string]struct {
		snapshot account.Snapshot
		limit    time.Time
		want     kinds
	}{
		"ready":        {snapshot: account.Snapshot{State: account.Ready, Phone: "+1"}, want: kinds{counted: 1}},
		"a typo":       {snapshot: account.Snapshot{State: account.QRRequired}},
		"never linked": {snapshot: account.Snapshot{State: account.QRRequired, Fetches: 2}, want: kinds{counted: 1}},
		"logged out":   {snapshot: account.Snapshot{State: account.QRRequired, Unlinked: account.LoggedOut}, want: kinds{counted: 1}},
		"unlinked":     {snapshot: account.Snapshot{State: account.QRRequired, Unlinked: byPhone}, want: kinds{counted: 1, unlinked: 1}},
		"stopped":      {snapshot: account.Snapshot{State: account.NotInitialized, Unlinked: byPhone, Stopped: true}, want: kinds{counted: 1}},
		"banned":       {snapshot: account.Snapshot{State: account.DisconnectedBanned}, want: kinds{counted: 1, restricted: 1}},
		"limited":      {snapshot: account.Snapshot{State: account.Ready, Phone: "+1"}, limit: now, want: kinds{counted: 1, restricted: 1}},
		"in error":     {snapshot: account.Snapshot{State: account.Error}, want: kinds{counted: 1, offline: 1}},
		"reconnecting": {snapshot: account.Snapshot{State: account.Reconnecting, Phone: "+1", OfflineSince: now}, want: kinds{counted: 1}},
		"offline": {
			snapshot: account.Snapshot{State: account.Reconnecting, Phone: "+1", OfflineSince: now.Add(-offlineAfter)},
			want:     kinds{counted: 1, offline: 1},
		},
	} {
		o := &account.Overview{AsOf: now, States: make(map[account.State]int)}
		addToOverview(o, &api.Account{Cliente: 51, Snapshot: c.snapshot}, c.limit)
		if got := (kinds{o.States[c.snapshot.State], o.Unlinked.Total, o.Restricted.Total, o.Offline.Total}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOverviewListsOfflinePhonesEvenDuringAFailover(t *testing.T) {
	t.Parallel()
	seen := time.Now().AddDate(0, 0, -11)
	o := &account.Overview{States: make(map[account.State]int)}
	for _, isOffline := range []bool{true, false} {
		snapshot := withoutSession(&account.Snapshot{Activity: account.Activity{PhoneSeenAt: seen, PhoneOffline: isOffline}})
		snapshot.Phone = "+1"
		addToOverview(o, &api.Account{Cliente: 51, Snapshot: snapshot}, time.Time{})
	}

	if got := o.OfflinePhones; got.Total != 1 || !got.Items[0].Since.Equal(seen) {
		t.Errorf("got %+v, want one phone", got)
	}
}

func TestOverviewIsReusedInProportionToItsCost(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		cache := newOverviewCache()
		for i, step := range []struct {
			after, cost time.Duration
			err         error
			computes    bool
		}{
			{0, 10 * time.Millisecond, nil, true},
			{100 * time.Millisecond, 0, nil, false},
			{100 * time.Millisecond, 5 * time.Second, nil, true},
			{24 * time.Second, 0, nil, false},
			{time.Second, 0, account.ErrStoreUnavailable, true}, // an expired overview must not hide the failure
			{0, 0, nil, true},
		} {
			time.Sleep(step.after)
			computed := false
			o, err := cache.get(t.Context(), func() (*account.Overview, error) {
				computed = true
				time.Sleep(step.cost)
				return new(account.Overview), step.err
			})
			if computed != step.computes || !errors.Is(err, step.err) || (o == nil) != (err != nil) {
				t.Errorf("step %d: computed is %v; got %v, %v", i, computed, o, err)
			}
		}
	})
}
