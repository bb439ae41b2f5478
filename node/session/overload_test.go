package session

import (
	"errors"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/sendlimit"
)

// pairWithOneSlot starts a session on a node with a single slot for sends, and returns another account that competes for it.
func (fx *fixture) pairWithOneSlot(acct *fakeAccount) (*Session, *sendlimit.Account) {
	fx.engine.node.Sends = sendlimit.New(1, 0)
	return fx.pair(acct), fx.engine.node.Sends.Account(999)
}

// sendWhileFull starts a send, and returns once it waits for a slot.
func (fx *fixture) sendWhileFull(s *Session, m account.Message) <-chan error {
	result := make(chan error, 1)
	go func() { result <- fx.sendErr(s, m) }()
	fx.eventually("the send to wait for a slot", func() bool { return fx.engine.node.Sends.Waiting() == 1 })
	return result
}

func TestSendWithoutASlotStoresNothing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s, other := fx.pairWithOneSlot(acct)
	fx.wantSend(s, keyedText("first", "first"), nil)
	fx.must(other.Acquire(t.Context()))

	ctx := nearDeadline{testContext(t)}
	if _, err := s.Send(ctx, keyedText("second", "second")); !errors.Is(err, account.ErrOverloaded) {
		t.Errorf("got %v, want ErrOverloaded", err)
	}
	if _, stored, _ := acct.StoredSend(t.Context(), "second"); stored {
		t.Error("the rejected send was stored")
	}

	retry := fx.sendWhileFull(s, keyedText("second", "second"))
	if _, err := s.Send(ctx, keyedText("third", "third")); !errors.Is(err, account.ErrOverloaded) {
		t.Errorf("behind a waiting send: got %v, want ErrOverloaded", err)
	}
	other.Release()
	fx.must(<-retry)
}

func TestSendBehindALineLooksUpItsRecipientInItsTurn(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s, other := fx.pairWithOneSlot(newFakeAccount(t))
	fx.must(other.Acquire(t.Context()))
	first := fx.sendWhileFull(s, textTo(friend, "hello"))

	const unregistered = "5491100009999"
	if _, err := s.Send(nearDeadline{testContext(t)}, textTo(unregistered, "hello")); !errors.Is(err, account.ErrOverloaded) {
		t.Errorf("got %v, want ErrOverloaded instead of the result of a lookup", err)
	}

	other.Release()
	fx.must(<-first)
}

func TestHandoverDoesNotWaitForASlot(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s, other := fx.pairWithOneSlot(newFakeAccount(t))
	fx.must(other.Acquire(t.Context()))

	result := fx.sendWhileFull(s, textTo(friend, "hello"))
	s.conn.BeginStop(ownership.ErrReleased)
	if err := <-result; !errors.Is(err, ownership.ErrReleased) {
		t.Errorf("got %v, want the error that passes the send to the next owner", err)
	}
	s.conn.Close(ownership.ErrReleased)
}

func TestSendThatWaitsForWhatsAppHoldsNoSlot(t *testing.T) {
	t.Parallel()
	for name, silence := range map[string]fault.Fault{
		"acknowledgement": {Kind: fault.LoseAck},
		"keys":            {Kind: fault.IQ, XMLNS: "encrypt", Tag: "key"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			s, other := fx.pairWithOneSlot(newFakeAccount(t))
			fx.setFault(silence)
			fx.must(other.Acquire(t.Context()))

			result := fx.sendWhileFull(s, textTo(friend, "hello"))
			other.Release()
			fx.must(other.Acquire(testContext(t)))

			s.conn.Close(ownership.ErrReleased)
			if err := <-result; !errors.Is(err, ownership.ErrReleased) {
				t.Errorf("the slot became free only when the send ended with %v", err)
			}
		})
	}
}
