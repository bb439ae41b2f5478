package endtoend_test

import (
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// setHistory makes the phone send its history slowly, in three chunks, and with receipts.
func (y *workingYear) setHistory(policy phone.HistoryPolicy) {
	policy.Chunks = 3
	policy.DelayMS = 100
	policy.Details = true
	y.must(y.Emulator.SetHistoryPolicy(waitCtx(y.t), y.number, policy))
}

// longGap has more messages in one chat than the phone sends immediately.
func (y *workingYear) longGap() {
	y.unlink()
	y.meanwhile(arrivesAtRelink)
	for range 4 {
		y.ask(y.customers[1]) // these follow the STOP
	}
}

// loseChunk has a recovery that can't end, so the owner links again.
func (y *workingYear) loseChunk() {
	y.longGap()
	y.tell("The phone's first chunk will be lost.")
	y.linkWith(phone.HistoryPolicy{Order: []int{2, 3}})

	y.unlink()
	y.ask(y.customers[0])
	y.linkWith(phone.HistoryPolicy{})
}

func (y *workingYear) killRecovering() {
	y.longGap()
	y.linkWith(phone.HistoryPolicy{Order: []int{3, 1, 2}, Hold: true})

	y.tell("The node is killed, the phone sends its last chunk first, and the node starts again.")
	y.node.Kill()
	y.setHistory(phone.HistoryPolicy{})
	y.must(y.node.Start(testCtx(y.t)))
}

// linkWrongPhone has no offers, because another number would fail them.
func (y *workingYear) linkWrongPhone() {
	for _, c := range y.customers { // another number ends the pauses, and sends no receipts for earlier messages
		c.isPaused = false
		c.noReceipt = nil
	}
	y.unlink()
	y.arrival = arrivesAtRelink
	y.customersWrite()

	own := y.number
	y.number = cluster.NumberOf(newAccountID())
	y.link()
	y.unlink()

	y.number = own
	y.link()
}

// greetNewCustomers has a greeting before a gap, and a slow one in it. The customers still wait for the bot and the agents.
func (y *workingYear) greetNewCustomers() {
	y.greetNewCustomer(0)
	y.checkReceivers(inOrder)
	y.written = 0

	y.unlink()
	y.arrival = arrivesAtRelink
	y.greetNewCustomer(4000)
	y.meanwhile(arrivesAtRelink)
	y.link()
}

func (y *workingYear) greetNewCustomer(delayMS int) {
	y.must(y.Emulator.SetGreeting(waitCtx(y.t), y.number, phone.Greeting{Text: longGreeting, DelayMS: delayMS}))
	c := y.newCustomer()
	y.customers[2] = c

	y.tell("The phone greets %s after %d ms.", y.names[c], delayMS)
	c.gets(longGreeting, "greeting")
	y.written++
	y.wantChat(c.number, c.shown...)
	y.must(y.Emulator.SetGreeting(waitCtx(y.t), y.number, phone.Greeting{}))
}

func (y *workingYear) linkWith(policy phone.HistoryPolicy) {
	y.setHistory(policy)
	y.link()
}
