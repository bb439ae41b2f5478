package app

import (
	"testing"

	"session-manager/node/account"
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
