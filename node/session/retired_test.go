package session

import (
	"errors"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
)

func TestRetiredQueryIsAFinalRejection(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()

	for _, c := range []struct {
		namespace string
		command   account.Command
	}{
		{"blocklist", new(account.ListBlocked)},
		{"w:biz", &account.ReadBusinessProfile{Of: friend}},
		{"w:profile:picture", &account.SetPicture{ID: group}},
		{"w:g2", &account.RenewLink{ID: group}},
		{"w:g2", &account.LeaveGroup{ID: group}},
		{"usync", &account.CheckNumbers{Numbers: []string{eva}}},
	} {
		fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: c.namespace, Code: 501})
		err := s.Do(t.Context(), c.command)
		if rejection, ok := errors.AsType[*account.RejectedError](err); !ok || rejection.Code != 501 {
			t.Errorf("%T: got %v, want a rejection with code 501", c.command, err)
		}
	}
}
