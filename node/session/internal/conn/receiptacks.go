package conn

import (
	"context"
	"sync"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// receiptAcks acknowledges the receipts of private chats after they are stored, so that WhatsApp repeats them if this node dies first.
// whatsmeow would acknowledge each one when its handler returns, but the store collects receipts for a while.
//
// A group's receipts are left to whatsmeow. They are many, and the next member's receipt makes up for a lost one.
type receiptAcks struct {
	conn          *Conn
	waitForStored func(ctx context.Context) error

	mu        sync.Mutex                    // guards the fields below
	stanzas   map[receiptKey]*waBinary.Node // received, but not handled yet
	handled   []handledReceipt              // not acknowledged yet
	messages  int                           // the number of messages that those receipts cover
	isRunning bool                          // a goroutine works on them
}

// receiptKey connects whatsmeow's event to its stanza.
type receiptKey struct {
	id   string
	from types.JID
	kind types.ReceiptType
}

type handledReceipt struct {
	connCtx context.Context
	stanza  *waBinary.Node
}

const (
	// maxReceiptStanzas exceeds whatsmeow's queue. The limit is reached only by stanzas for which whatsmeow has no event.
	maxReceiptStanzas = 4096
	// maxUnstoredReceipts is the number of messages at which handlers wait for the store, which would otherwise drop a backlog of receipts.
	maxUnstoredReceipts = 400
)

// remember keeps a stanza until its event, if it is a receipt in a private chat.
func (a *receiptAcks) remember(stanza *waBinary.Node) {
	if stanza.Tag != "receipt" {
		return
	}
	id, _ := stanza.Attrs["id"].(string)
	from, _ := stanza.Attrs["from"].(types.JID)
	kind, _ := stanza.Attrs["type"].(string)
	if !isFromPerson(stanza) || kind == string(types.ReceiptTypeRetry) {
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.stanzas == nil || len(a.stanzas) >= maxReceiptStanzas {
		a.stanzas = make(map[receiptKey]*waBinary.Node)
	}
	a.stanzas[receiptKey{id, from, types.ReceiptType(kind)}] = stanza
}

// take returns the stanza of an event, or nil if remember didn't keep it.
func (a *receiptAcks) take(e *events.Receipt) *waBinary.Node {
	key := receiptKey{e.MessageIDs[0], e.Sender, e.Type}
	a.mu.Lock()
	defer a.mu.Unlock()

	stanza := a.stanzas[key]
	delete(a.stanzas, key)
	return stanza
}

// acknowledgeLater acknowledges a receipt for some messages once the store has it.
func (a *receiptAcks) acknowledgeLater(client *whatsmeow.Client, stanza *waBinary.Node, messages int) {
	connCtx, _ := a.conn.ContextOf(client)

	a.mu.Lock()
	a.handled = append(a.handled, handledReceipt{connCtx, stanza})
	a.messages += messages
	isFull := a.messages >= maxUnstoredReceipts
	if !a.isRunning {
		a.isRunning = true
		a.conn.Node.Work.Go(func() { a.run(client) })
	}
	a.mu.Unlock()

	if isFull {
		_ = a.waitForStored(connCtx) // run handles a failure
	}
}

// run acknowledges the handled receipts until there are none.
func (a *receiptAcks) run(client *whatsmeow.Client) {
	for list := a.takeHandled(); len(list) > 0; list = a.takeHandled() {
		if a.waitForStored(a.conn.Context()) != nil {
			continue
		}
		for _, r := range list {
			if r.connCtx.Err() == nil { // otherwise the next connection gets the receipt again
				sendAck(r.connCtx, client, r.stanza, 0)
			}
		}
	}
}

func (a *receiptAcks) takeHandled() []handledReceipt {
	a.mu.Lock()
	defer a.mu.Unlock()

	list := a.handled
	a.handled = nil
	a.messages = 0
	a.isRunning = len(list) > 0
	return list
}
