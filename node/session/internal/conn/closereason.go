package conn

import (
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types/events"
)

// WhatsApp explains why it ends a connection in a last stanza, <stream:error> or <failure>, and may close the socket right behind it.
// whatsmeow queues that stanza behind all others. Once the socket has closed, it drops the stanza, or reports it after Disconnected.
// The session would then log in again after "replaced", and share its ratchets with the other client. So the session also reads the
// stanza when it arrives, and uses it if the connection ends without another explanation.

// closingWait is how long the session waits for the last stanza after the socket has closed. whatsmeow notices the end of the socket
// on one goroutine, while another one may still be decoding the stanza.
const closingWait = 20 * time.Millisecond

// CloseReason holds the event for the last stanza of a client's connection. Its capacity is 1.
type CloseReason chan any

// Record keeps the event for a stanza that ends the connection, and ignores all other stanzas. It doesn't block.
func (r CloseReason) Record(n *waBinary.Node) {
	var event any
	switch n.Tag {
	case "stream:error":
		event = streamErrorEvent(n)
	case "failure":
		event = failureEvent(n)
	}
	if event == nil {
		return
	}
	select {
	case r <- event:
	default: // the first reason counts
	}
}

// Take removes the event and returns it, or nil if there is none.
func (r CloseReason) Take() any {
	select {
	case event := <-r:
		return event
	default:
		return nil
	}
}

// Await is like Take, but waits up to closingWait for the event.
func (r CloseReason) Await() any {
	select {
	case event := <-r:
		return event
	case <-time.After(closingWait):
		return r.Take()
	}
}

// reportRestart tells the session about a 515 as soon as it arrives. After a scan, whatsmeow expects the socket to close, so if it drops
// the stanza, it reports nothing at all. The session ignores whatsmeow's own event.
func (c *Conn) reportRestart(n *waBinary.Node) {
	if n.Tag != "stream:error" {
		return
	}
	if event, ok := streamErrorEvent(n).(*events.ManualLoginReconnect); ok {
		c.TryPost(event)
	}
}

// streamErrorEvent returns the event that whatsmeow emits for a <stream:error>, or nil if it emits none.
func streamErrorEvent(n *waBinary.Node) any {
	code := n.AttrGetter().OptionalString("code")
	conflict, _ := n.GetOptionalChildByTag("conflict")
	switch kind := conflict.AttrGetter().OptionalString("type"); {
	case code == "515":
		return &events.ManualLoginReconnect{}
	case code == "401" && kind == "device_removed":
		return &events.LoggedOut{Reason: events.ConnectFailureLoggedOut}
	case kind == "replaced":
		return &events.StreamReplaced{}
	case code == "503":
		return nil
	case code == events.ConnectFailureCATInvalid.NumberString(), code == events.ConnectFailureCATExpired.NumberString():
		return &events.CATRefreshError{Error: errNoToken}
	}
	return &events.StreamError{Code: code, Raw: n}
}

// failureEvent returns the event that whatsmeow emits for a <failure>, or nil if it emits none.
func failureEvent(n *waBinary.Node) any {
	attrs := n.AttrGetter()
	reason := events.ConnectFailureReason(attrs.Int("reason"))
	if reason.IsLoggedOut() {
		return &events.LoggedOut{OnConnect: true, Reason: reason}
	}
	switch reason {
	case events.ConnectFailureTempBanned:
		return &events.TemporaryBan{Code: events.TempBanReason(attrs.Int("code")), Expire: time.Duration(attrs.Int("expire")) * time.Second}
	case events.ConnectFailureClientOutdated:
		return &events.ClientOutdated{}
	case events.ConnectFailureCATInvalid, events.ConnectFailureCATExpired:
		return &events.CATRefreshError{Error: errNoToken}
	case events.ConnectFailureInternalServerError, events.ConnectFailureServiceUnavailable:
		return nil
	}
	return &events.ConnectFailure{Reason: reason, Message: attrs.OptionalString("message"), Raw: n}
}
