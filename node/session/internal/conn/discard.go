package conn

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/session/internal/addr"
)

// Discards reports whether the messages that arrive in a chat, live or from the phone's history, are dropped instead of stored.
//
// Those of an ignored group are still decrypted. Otherwise its sender keys would fall behind, and they can catch up only 2,000 messages
// when the setting is turned off.
func (c *Conn) Discards(chat types.JID) bool {
	return addr.IsPublic(chat) || chat.Server == types.GroupServer && c.Settings().IgnoreGroups
}

// skipStatusContent keeps whatsmeow from decrypting a contact's status, which is never read. whatsmeow skips an <enc> without a type, and
// acknowledges the message as usual. A part that is encrypted for this device alone stays, because it advances the private chat's ratchet.
func (c *Conn) skipStatusContent(stanza *waBinary.Node) {
	if stanza.Attrs["from"] != types.StatusBroadcastJID {
		return
	}
	if author, _ := stanza.Attrs["participant"].(types.JID); c.IsOwn(author) { // its event shows that the phone is in use
		return
	}

	for _, part := range stanza.GetChildrenByTag("enc") {
		if part.Attrs["type"] == "skmsg" {
			delete(part.Attrs, "type")
		}
	}
}
