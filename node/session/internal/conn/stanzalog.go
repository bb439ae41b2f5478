package conn

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	waLog "go.mau.fi/whatsmeow/util/log"
)

// stanzaLog is a client's logger that passes each stanza to a function, before whatsmeow writes it to the socket or queues it for its
// handler. whatsmeow has no other hook for that.
type stanzaLog struct {
	waLog.Logger
	sent     func(*waBinary.Node)
	received func(*waBinary.Node) // runs on the goroutine that reads the socket, so it must not block
}

// Sub implements waLog.Logger.
func (l stanzaLog) Sub(module string) waLog.Logger {
	sub := l.Logger.Sub(module)
	switch module {
	case "Send":
		return directionLog{sub, l.sent}
	case "Recv":
		return directionLog{sub, l.received}
	}
	return sub
}

// directionLog is the logger to which whatsmeow writes the stanzas of one direction.
type directionLog struct {
	waLog.Logger
	inspect func(*waBinary.Node)
}

// Debugf passes on the stanza in a log line.
func (l directionLog) Debugf(msg string, args ...any) {
	if len(args) == 1 {
		if n, ok := args[0].(*waBinary.Node); ok {
			l.inspect(n)
		}
	}
	l.Logger.Debugf(msg, args...)
}

// inspectSent sees each outgoing stanza. Any stanza ends the turn of an incoming message, because it is usually that message's
// acknowledgment, or a query for which its handler will wait. A send frees its slot too. If the stanza was another goroutine's, the
// message finishes without a turn, and the send takes its slot again.
func (c *Conn) inspectSent(n *waBinary.Node) {
	c.logShape("sent a stanza", n)
	c.Offline.Sent(n)
	c.turn.End()
	if n.Tag == "message" || n.Tag == "iq" {
		c.Sends.Pause()
	}
}

// isDirtyGroups reports whether a stanza is <ib><dirty type="groups"/></ib>, which whatsmeow ignores. WhatsApp sends it after a long
// absence, when the device doesn't get all notices about its groups.
func isDirtyGroups(n *waBinary.Node) bool {
	if n.Tag != "ib" {
		return false
	}
	dirty, ok := n.GetOptionalChildByTag("dirty")
	return ok && dirty.AttrGetter().OptionalString("type") == "groups"
}
