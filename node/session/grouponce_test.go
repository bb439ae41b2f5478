package session

import (
	"errors"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

func TestGroupChangeIsNotRepeatedAfterAReconnection(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	before := fx.group(group).Invite

	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "invite", Count: 1})
	unanswered := fx.cancelAfter(referee.KindUnheard)
	result := make(chan error, 1)
	go func() { result <- s.Do(t.Context(), &account.RenewLink{ID: group}) }()
	<-unanswered.Done()
	fx.setFault(fault.Fault{Kind: fault.Drop})

	if err := <-result; !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("got %v, want ErrUnknownOutcome", err)
	}
	if fx.group(group).Invite != before {
		t.Error("whatsmeow sent the query again, although its context was canceled")
	}
}
