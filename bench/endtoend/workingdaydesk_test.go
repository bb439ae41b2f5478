package endtoend_test

// deskView is the model of what agents see of one customer in Chatwoot.
type deskView struct {
	lines     []string // see summarizeDesk
	withheld  []string // see earlierNote
	isOpen    bool
	isWaiting bool
}

// add records a message that opens a conversation if there is none. A new conversation counts as waiting.
func (v *deskView) add(line string) {
	v.lines = append(v.lines, line)
	v.isWaiting = v.isWaiting || !v.isOpen
	v.isOpen = true
}

func (v *deskView) incoming(text string) {
	v.add("incoming: " + text)
	v.isWaiting = true

	if n := len(v.withheld); n > 0 {
		v.add(earlierNote(v.withheld[max(0, n-5):]...))
		v.withheld = nil
	}
}

func (v *deskView) outgoing(text, origin string) {
	if !v.isOpen && (origin == "outbox" || origin == "automatic") {
		v.withheld = append(v.withheld, "This account: "+text)
		return
	}

	v.add("outgoing: " + text)
	if origin == "person" || origin == "phone" {
		v.isWaiting = false
	}
}

// checkDesk compares Chatwoot with the model, and returns the customer's last conversation or 0.
func (d *workingDay) checkDesk(c *customer) int {
	d.t.Helper()
	shown := d.wantDesk("+"+c.number, c.desk.lines...)
	if len(shown) == 0 {
		return 0
	}

	got := d.desk.Conversations()[shown[len(shown)-1].Conversation-1]
	if (got.Status == "open") != c.desk.isOpen || got.IsWaiting != c.desk.isWaiting {
		d.t.Fatalf("the conversation is %+v, want %+v", got, c.desk)
	}
	return got.ID
}

func (d *workingDay) answerInChatwoot(c *customer) {
	if !c.desk.isOpen || !c.isKnown {
		return
	}
	d.waitBursts(c)
	text := d.text("agent")
	id := d.answer(deskMessage{Conversation: d.checkDesk(c), Content: text})
	if c.optedOut {
		d.waitStatus(id, "failed", "opted out")
		c.desk.outgoing(text, "person")
		return
	}

	d.waitStatus(id, "delivered", "")
	c.gets(text, "person")
	d.wantReadReceipts(c)
}

func (d *workingDay) resolve(c *customer) {
	if c.desk.isOpen {
		d.desk.Resolve(d.checkDesk(c))
		c.desk.isOpen = false
		c.desk.isWaiting = false
		c.isPaused = false
	}
}
