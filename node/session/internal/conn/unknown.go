package conn

import (
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
)

var (
	// handledTags are the tags of the stanzas for which whatsmeow has a handler.
	handledTags = []string{
		"appdata", "call", "chatstate", "failure", "ib", "iq", "message", "notification", "presence", "receipt", "status", "stream:error",
		"success",
	}
	// unansweredTags are the other tags that WhatsApp Web knows. It doesn't respond to them.
	unansweredTags = []string{"ack", "error", "xmlstreamend"}
)

// rejectUnknown rejects a stanza with an unknown tag, as WhatsApp Web does. whatsmeow ignores such a stanza, and WhatsApp then keeps
// ending the connection for want of a response. rejectUnknown doesn't block.
func (c *Conn) rejectUnknown(client *whatsmeow.Client, stanza *waBinary.Node) {
	if slices.Contains(handledTags, stanza.Tag) || slices.Contains(unansweredTags, stanza.Tag) {
		return
	}

	c.Node.Metrics.UnknownStanzas.Inc()
	if allowed, skipped := c.Node.warnings.Allow("stanza "+stanza.Tag, time.Now()); allowed {
		c.Log.Warn("received a stanza with an unknown tag", "tag", stanza.Tag, "repeated", skipped)
	}

	connCtx, isCurrent := c.ContextOf(client)
	if isCurrent && stanza.Attrs["id"] != nil && stanza.Attrs["from"] != nil {
		c.Node.Work.Go(func() { sendAck(connCtx, client, stanza, whatsmeow.NackUnrecognizedStanza) })
	}
}
