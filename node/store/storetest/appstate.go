package storetest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
)

// StorePatch makes the calls with which whatsmeow stores a patch.
func StorePatch(
	ctx context.Context, s wastore.AppStateStore, name string, version uint64, removed [][]byte, added []wastore.AppStateMutationMAC,
) error {
	return errors.Join(s.PutAppStateVersion(ctx, name, version, [128]byte{}), s.DeleteAppStateMutationMACs(ctx, name, removed),
		s.PutAppStateMutationMACs(ctx, name, version, added))
}

// MACOf returns a MAC that depends only on text.
func MACOf(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

// CollectionWith returns an update that sets one record for each chat. Its path is the chat.
func CollectionWith(version uint64, chats ...string) account.CollectionUpdate {
	u := account.CollectionUpdate{Version: version, Hash: [128]byte{byte(version)}, MACs: make(map[string][]byte)}
	for _, chat := range chats {
		data := fmt.Sprint(version)
		u.MACs[string(MACOf(chat))] = MACOf(data)
		u.Values = append(u.Values, account.CollectionValue{Path: []byte(chat), IndexMAC: MACOf(chat), Data: []byte(data), Chat: chat})
	}
	return u
}
