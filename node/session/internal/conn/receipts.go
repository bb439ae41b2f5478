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

// typeSeparator separates the ID from the type in a rewritten key. No message ID contains it.
const typeSeparator = "\x00"

// adaptReceipt rewrites a receipt whose participants have their own types, or whose list of IDs has a sibling.
func adaptReceipt(stanza *waBinary.Node) {
	if list, ok := stanza.GetOptionalChildByTag("list"); ok { // whatsmeow ignores a list beside <biz>, which businesses send
		stanza.Content = []waBinary.Node{list}
		return
	}

	participants := stanza.GetChildByTag("participants")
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
