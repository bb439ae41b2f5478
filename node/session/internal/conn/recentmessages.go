package conn

import (
	"context"
	"reflect"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
)

// blanksPerKeepAlive makes a sent message leave memory after 128 keep-alives at most, which is about 50 minutes.
const blanksPerKeepAlive = 2

// ageRecentMessages releases the oldest of the 256 sent messages that whatsmeow keeps for retry receipts. Only a newer entry can displace
// one, so it adds blank entries. A later retry receipt is answered from the store, as it is after a move.
func ageRecentMessages(ctx context.Context, client *whatsmeow.Client) {
	for range blanksPerKeepAlive {
		//lint:ignore SA1019 there is no other way to release them
		_ = client.DangerousInternals().AddRecentMessage(ctx, types.EmptyJID, "", nil, nil) // a blank isn't stored, so this can't fail
	}
}

// ShrinkRecentMessages replaces a new client's map of sent messages with one that grows on demand. whatsmeow allocates it for 256
// messages, which would be a quarter of an idle account's memory. If whatsmeow has no such empty map, it does nothing and returns false.
func ShrinkRecentMessages(client *whatsmeow.Client) bool {
	field := reflect.ValueOf(client).Elem().FieldByName("recentMessagesMap")
	if field.Kind() != reflect.Map || field.Len() > 0 {
		return false
	}

	settable := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem() // the field is unexported
	settable.Set(reflect.MakeMap(field.Type()))
	return true
}
