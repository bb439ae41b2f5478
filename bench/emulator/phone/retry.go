package phone

import (
	"fmt"

	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone/signal"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// maxRetries limits the retry receipts for one message. whatsmeow also uses 4.
const maxRetries = 4

// retryReceipt returns a request to resend a message. From the second attempt, it includes keys for a new session.
func (p *Phone) retryReceipt(n *node, key messageKey) node {
	p.retries[key]++
	count := p.retries[key]
	if count > maxRetries {
		return node{}
	}
	a := attrs{"id": key.id, "to": stanza.JID(n, "from"), "type": "retry"}
	for _, name := range []string{"participant", "recipient"} {
		if j := stanza.JID(n, name); !j.IsEmpty() {
			a[name] = j
		}
	}
	content := []node{
		{Tag: "retry", Attrs: attrs{"count": count, "id": key.id, "t": fmt.Sprint(n.Attrs["t"]), "v": 1}},
		p.signal.Registration(),
	}
	if count > 1 {
		content = append(content, node{Tag: "keys", Content: p.signal.Keys()})
	}
	return node{Tag: "receipt", Attrs: a, Content: content}
}

// handleRetry resends one of the phone's messages to the device that requested it.
func (p *Phone) handleRetry(n *node) {
	from := stanza.JID(n, "from")
	if by := stanza.JID(n, "participant"); !by.IsEmpty() {
		from = by
	}
	retry, ok := stanza.Child(n, "retry")
	if !ok {
		return
	}
	id, count := stanza.Text(retry, "id"), stanza.Number(retry, "count")
	if count > maxRetries {
		return
	}
	bundle, err := signal.ReadBundle(from, n)
	if err != nil { // the first retry has no keys, so fetch them
		fresh := p.server.KeysOf(from)
		if bundle, err = signal.ReadBundle(from, &fresh); err != nil {
			return
		}
	}
	p.mu.Lock()
	sent := p.sent[id]
	if sent == nil {
		p.mu.Unlock()
		p.recordEvent(referee.KindRetry, from, id, "asked for a message that is not kept")
		return
	}
	plain, err := p.retryPlaintext(sent, from)
	var enc *node
	if err == nil {
		enc, err = p.signal.Encrypt(from, plain, bundle)
	}
	p.mu.Unlock()
	if err != nil {
		p.recordEvent(referee.KindRetry, from, id, err.Error())
		return
	}
	sent.annotate(enc)
	enc.Attrs["count"] = count
	resend := sent.stanza()
	resend.Attrs["device_fanout"], resend.Content = "false", append([]node{*enc}, sent.meta()...)
	to := from
	switch {
	case sent.to.Server == types.GroupServer:
		resend.Attrs["participant"], to = from, sent.to
	case sent.peer:
		resend.Attrs["category"] = "peer"
		fallthrough
	default:
		resend.Attrs["to"], resend.Attrs["recipient"] = from, sent.to
	}
	p.server.Send(p.self, to, resend)
}

// retryPlaintext encodes a message for a device that requested a resend. A group message includes the sender key. The
// caller holds p.mu.
func (p *Phone) retryPlaintext(sent *sentMessage, to types.JID) ([]byte, error) {
	message := sent.message
	switch {
	case sent.to.Server == types.GroupServer:
		key, err := p.signal.SenderKey(sent.to)
		if err != nil {
			return nil, err
		}
		message = proto.CloneOf(message)
		message.SenderKeyDistributionMessage = key
	case to.User == p.self.LID.User && !sent.peer:
		message = sentCopy(sent.to, message)
	}
	return proto.Marshal(message)
}
