package testbed

import "context"

// Side is the product or the rival.
type Side struct {
	Number func(i int) string // the phone number of the i-th account, counting from 0
	PID    func() int

	// send has the accounts send concurrently, each to its chats in sequence, and adds a round to into.
	send func(ctx context.Context, a *Accounts, chats [][]Chat, into *Samples) error
}

// ProductSide returns the product's side, whose process is the first node.
func (tb *Testbed) ProductSide() Side {
	return Side{Number: ProductOf, PID: func() int { return tb.FirstNode().PID() }, send: sendProduct}
}

// RivalSide returns the rival's side.
func (tb *Testbed) RivalSide() Side {
	number := func(i int) string { return RivalNumber(i + 1) }
	return Side{Number: number, PID: func() int { return tb.Rival.PID() }, send: sendRival}
}

// Sides returns the product's side, and then the rival's if the testbed has one.
func (tb *Testbed) Sides() []Side {
	if tb.Rival == nil {
		return []Side{tb.ProductSide()}
	}
	return []Side{tb.ProductSide(), tb.RivalSide()}
}
