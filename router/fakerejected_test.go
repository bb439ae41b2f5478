package router

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// fakeRejected takes otherPhone for an address of every recipient. It has an entry for each address, which shows that address.
type fakeRejected struct{}

func (fakeRejected) Reject(ownership.Cliente, account.SendIdentity, account.RejectedSend) {}
func (fakeRejected) Accept(ownership.Cliente, account.SendIdentity)                       {}

func (fakeRejected) Addresses(_ context.Context, _ ownership.Cliente, to address.Chat) (address.Chat, error) {
	return append(to, address.Phone(otherPhone)), nil
}

func (fakeRejected) List(_ context.Context, _ ownership.Cliente, to address.Chat) (list []account.RejectedSend, _ error) {
	if to == nil {
		to = address.Of(address.Phone(otherPhone))
	}
	for _, jid := range to {
		list = append(list, account.RejectedSend{RequestID: jid})
	}
	return list, nil
}
