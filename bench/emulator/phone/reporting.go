package phone

import (
	"bytes"
	"crypto/hmac"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// A reporting token lets a recipient prove the content of a reported message to WhatsApp. It is a MAC of the content,
// under a key derived from the message's secret, ID, sender and chat. Phones also display messages without a token.

// checkToken reports whether a stanza has a reporting token that matches its message. It records a mismatch as a
// problem.
func (p *Phone) checkToken(n *node, sender types.JID, message *waE2E.Message, c *Content) bool {
	token, ok := n.GetOptionalChildByTag("reporting", "reporting_token")
	if !ok {
		return false
	}
	chat := p.self.LID
	if from := stanza.JID(n, "from"); from.Server == types.GroupServer {
		chat = from
	} else if sent := message.GetDeviceSentMessage(); sent != nil {
		chat, _ = types.ParseJID(sent.GetDestinationJID()) // a wrong destination gives a wrong token
		message = sent.GetMessage()
	}
	author, _ := p.server.Owner(sender)
	plain, err := proto.Marshal(message)
	if err == nil && len(messageSecret(message)) == secretSize {
		for _, address := range []types.JID{author.LID, author.PN} { // older groups address their members by phone number
			//lint:ignore SA1019 only whatsmeow has the list of fields that a token covers
			want := new(whatsmeow.Client).DangerousInternals().GetMessageReportingToken(plain, message, address, chat, stanza.Text(n, "id"))
			if hmac.Equal(stanza.Bytes(&token), stanza.ChildBytes(&want, "reporting_token")) {
				return true
			}
		}
	}
	c.addProblem("a reporting token that does not match the message")
	return false
}

// checkWrapper checks that a copy for the sender's own devices has the message secret on the wrapper, where those
// devices read it.
func (c *Content) checkWrapper(message *waE2E.Message) {
	if inner := messageSecret(message.GetDeviceSentMessage().GetMessage()); inner != nil &&
		!bytes.Equal(inner, message.GetMessageContextInfo().GetMessageSecret()) {
		c.addProblem("a deviceSentMessage without the messageSecret of its message")
	}
}

// checkCopy checks that a repeated message has the same secret as the first copy, which the phone keeps. The caller
// holds p.mu.
func (p *Phone) checkCopy(key messageKey, message *waE2E.Message) {
	if first, shown := p.secrets[key], p.shown[key]; first != nil && shown != nil && !bytes.Equal(first, messageSecret(message)) {
		shown.addProblem("a copy with another messageSecret: its sender cannot read what is encrypted with the first")
	}
}
