package receive

import (
	"context"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
)

// withoutForeignIDs removes the messages that the account has sent in another chat from a receipt, because anyone can send a receipt for
// any ID. It keeps a message whose chat is unknown, because WhatsApp doesn't repeat receipts.
func (rc *Receiver) withoutForeignIDs(ctx context.Context, r account.Receipt) account.Receipt {
	var ids []string
	for i, id := range r.MessageIDs {
		chats, err := rc.reads.SentChats(ctx, id)
		if err != nil {
			ids = append(ids, r.MessageIDs[i:]...)
			break
		}
		if len(chats) == 0 || slices.ContainsFunc(chats, func(chat string) bool { return mayBeFrom(&r, chat) }) {
			ids = append(ids, id)
		}
	}

	r.MessageIDs = ids
	return r
}

// mayBeFrom reports whether a receipt may come from the chat with a JID. A phone number and a LID can't be compared.
func mayBeFrom(r *account.Receipt, chat string) bool {
	user, server, _ := strings.Cut(chat, "@")
	switch {
	case server == types.GroupServer, address.IsGroup(r.Chat):
		return r.Chat == chat
	case server == types.HiddenUserServer:
		return r.LID == "" || r.LID == chat
	case server == types.DefaultUserServer:
		return r.Phone == "" || r.Phone == user
	}
	return true // only the phone knows the members of a broadcast list
}
