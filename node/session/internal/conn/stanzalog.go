package conn

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	waLog "go.mau.fi/whatsmeow/util/log"
)

// stanzaLog is a client's logger that passes each incoming stanza to a function, before whatsmeow queues it for its handler.
// whatsmeow has no other hook for that.
type stanzaLog struct {
	waLog.Logger
	received func(*waBinary.Node) // runs on the goroutine that reads the socket, so it must not block
}

// Sub implements waLog.Logger.
func (l stanzaLog) Sub(module string) waLog.Logger {
	sub := l.Logger.Sub(module)
	if module == "Recv" {
		return receiveLog{sub, l.received}
	}
	return sub
}

// receiveLog is the logger to which whatsmeow writes incoming stanzas.
type receiveLog struct {
	waLog.Logger
	received func(*waBinary.Node)
}

// Debugf passes on the stanza in a log line.
func (l receiveLog) Debugf(msg string, args ...any) {
	if len(args) == 1 {
		if n, ok := args[0].(*waBinary.Node); ok {
			l.received(n)
		}
	}
	l.Logger.Debugf(msg, args...)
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
