package phone

import (
	"maps"

	"session-manager/bench/emulator/stanza"
)

// maxReceiptBatch limits the number of messages in one receipt, so that senders don't wait long for it.
const maxReceiptBatch = 50

// batchReceipt merges a delivery receipt into the pending one if both are for the same sender and chat. Otherwise it
// sends the pending one first. Real phones batch receipts when many messages arrive together.
func (p *Phone) batchReceipt(receipt node) {
	pending := &p.pendingReceipt
	if pending.Tag == "" {
		*pending = receipt
		return
	}
	same := maps.Clone(receipt.Attrs)
	same["id"] = pending.Attrs["id"]
	list, _ := stanza.Child(pending, "list")
	if !maps.Equal(same, pending.Attrs) || list != nil && len(list.GetChildren())+1 >= maxReceiptBatch {
		p.flushReceipt()
		*pending = receipt
		return
	}
	item := node{Tag: "item", Attrs: attrs{"id": receipt.Attrs["id"]}}
	if list == nil {
		pending.Content = []node{{Tag: "list", Content: []node{item}}}
		return
	}
	list.Content = append(list.GetChildren(), item)
}

// flushReceipt sends the pending receipt, if any.
func (p *Phone) flushReceipt() {
	if p.pendingReceipt.Tag == "" {
		return
	}
	receipt := p.pendingReceipt
	p.pendingReceipt = node{}
	p.server.Receipt(p.self, &receipt)
}
