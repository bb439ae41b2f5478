package conn

import (
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// WhatsApp merges the receipts of a group's members in two forms. In one, the stanza has the type and <participants key="ID"> lists the
// people. In the other, <participants message_id="ID"> gives each person a type. whatsmeow reads only the first. So the second is
// rewritten into the first before whatsmeow sees it, with the type after the ID, and the events are corrected afterwards. That keeps
// these receipts in whatsmeow's queue, and acknowledges them only after they are handled.
//
// In a private chat, whatsmeow reads neither form, and reports the stanza's own ID. splitReceipt replaces that event.

// typeSeparator separates the ID from the type in a rewritten key. No message ID contains it.
const typeSeparator = "\x00"

// adaptReceipt rewrites a receipt whose participants have their own types, or whose list of IDs has a sibling.
func adaptReceipt(stanza *waBinary.Node) {
	if list, ok := stanza.GetOptionalChildByTag("list"); ok { // whatsmeow ignores a list beside <biz>, which businesses send
		stanza.Content = []waBinary.Node{list}
		return
	}

	participants, isMerged := stanza.GetOptionalChildByTag("participants")
	if isMerged && isFromPerson(stanza) {
		setDefault(stanza, "t", "0") // whatsmeow requires it, but each user has a time
		return
	}

	id, ok := participants.Attrs["message_id"].(string)
	if !ok {
		return
	}

	var lists []waBinary.Node
	for _, user := range participants.GetChildrenByTag("user") {
		key := id + typeSeparator + user.AttrGetter().OptionalString("type")
		lists = append(lists, waBinary.Node{Tag: "participants", Attrs: waBinary.Attrs{"key": key}, Content: []waBinary.Node{user}})
	}
	stanza.Content = lists
}

// isFromPerson reports whether a stanza belongs to a private chat.
func isFromPerson(stanza *waBinary.Node) bool {
	from, _ := stanza.Attrs["from"].(types.JID)
	return from.Server == types.HiddenUserServer || from.Server == types.DefaultUserServer
}

// splitReceipt returns an event for each device in a merged receipt of a private chat, and otherwise only e. stanza may be nil.
func (c *Conn) splitReceipt(e *events.Receipt, stanza *waBinary.Node) (parts []*events.Receipt) {
	if stanza == nil {
		return []*events.Receipt{e}
	}
	participants, isMerged := stanza.GetOptionalChildByTag("participants")
	if !isMerged {
		return []*events.Receipt{e}
	}

	id, hasTypes := participants.Attrs["message_id"].(string)
	if !hasTypes {
		id, _ = participants.Attrs["key"].(string)
	}
	for _, user := range participants.GetChildrenByTag("user") {
		attrs := user.AttrGetter()
		part := *e
		part.MessageIDs = []types.MessageID{id}
		part.Sender = attrs.JID("jid")
		part.IsFromMe = c.IsOwn(part.Sender)
		part.Timestamp = attrs.UnixTime("t")
		if hasTypes {
			part.Type = types.ReceiptType(attrs.OptionalString("type"))
		}
		if id != "" && attrs.OK() {
			parts = append(parts, &part)
		}
	}
	return parts
}

// correctReceipt completes what whatsmeow has read from a receipt.
func (c *Conn) correctReceipt(e *events.Receipt) {
	if id, kind, rewritten := strings.Cut(e.MessageIDs[0], typeSeparator); rewritten {
		e.MessageIDs = []types.MessageID{id}
		e.Type = types.ReceiptType(kind)
	}
	if e.Type == "delivery" { // the explicit name of the default type
		e.Type = types.ReceiptTypeDelivered
	}
	if e.IsGroup && c.IsOwn(e.Sender) { // whatsmeow doesn't recognize the account's devices in a merged receipt
		e.IsFromMe = true
	}
}
