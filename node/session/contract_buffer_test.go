package session

import (
	"crypto/sha256"
	"strings"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// These Signal messages can be parsed but not decrypted, like a message whose key has been used. Each has a version byte, protobuf fields,
// and its MAC or signature, if any.
var (
	signalKey        = "\x05" + strings.Repeat("k", 32)
	signalMessage    = "\x33\x0a\x21" + signalKey + "\x10\x01\x18\x01\x22\x04text" + strings.Repeat("m", 8)
	preKeyMessage    = "\x33\x08\x01\x12\x21" + signalKey + "\x1a\x21" + signalKey + "\x22\x36" + signalMessage + "\x28\x01\x30\x01"
	senderKeyMessage = "\x33\x08\x01\x10\x01\x1a\x04text" + strings.Repeat("s", 64)
)

// checkOldBufferedMessages fills the buffer as released versions do, and delivers the messages again. The keys and the padded plaintexts
// are spelled out because they are in users' databases: they must not follow a change in whatsmeow.
func checkOldBufferedMessages(c *contract) {
	lid := types.JID{User: "7700000001", Device: 2, Server: types.HiddenUserServer}
	phone := types.JID{User: "5491100007701", Device: 3, Server: types.DefaultUserServer}
	group := types.NewJID("120363000000000001", types.GroupServer)
	c.must(c.device.LIDs.PutLIDMapping(c.t.Context(), lid.ToNonAD(), phone.ToNonAD()))

	for _, m := range []struct {
		id, encType, ciphertext string
		from                    types.JID
		keySuffix               string
	}{
		{"FIRST", "pkmsg", preKeyMessage, lid, "\x00prekey\x007700000001:2@lid\x00\x00"},
		{"LATER", "msg", signalMessage, lid, "\x00normal\x007700000001:2@lid\x00\x00"},
		{"BYPHONE", "msg", signalMessage, phone, "\x00normal\x007700000001:3@lid\x00\x00"},
		{"GROUP", "skmsg", senderKeyMessage, group, "\x00senderkey\x00120363000000000001@g.us\x007700000001:2@lid\x00\x00"},
	} {
		plaintext, err := proto.Marshal(&waE2E.Message{Conversation: &m.id})
		c.must(err)
		key := sha256.Sum256([]byte(m.ciphertext + m.keySuffix))
		c.must(c.device.EventBuffer.PutBufferedEvent(c.t.Context(), key, append(plaintext, 2, 2), time.Now()))

		attrs := waBinary.Attrs{"from": m.from, "type": "text", "id": m.id, "t": "1700000000"}
		if m.from == group {
			attrs["participant"] = lid
		}
		enc := waBinary.Node{Tag: "enc", Attrs: waBinary.Attrs{"v": "2", "type": m.encType}, Content: []byte(m.ciphertext)}
		c.emu.Deliver(c.device.GetJID(), waBinary.Node{Tag: "message", Attrs: attrs, Content: []waBinary.Node{enc}})

		c.receive("after " + m.id)
		c.expect("Message "+m.id, "<receipt> "+m.id)
	}
}
