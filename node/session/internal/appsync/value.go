package appsync

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// keptIndexes are the kinds of entries whose values are stored. Of all others, only the MACs are.
var keptIndexes = []string{
	appstate.IndexArchive, appstate.IndexPin, appstate.IndexMute, appstate.IndexMarkChatAsRead, appstate.IndexDeleteChat,
	appstate.IndexClearChat, appstate.IndexStar, appstate.IndexLabelEdit, appstate.IndexLabelAssociationChat, appstate.IndexContact,
	appstate.IndexSettingPushName,
}

// maxPathSize keeps paths within the size limit of a key in Postgres. Real ones have fewer than 200 bytes.
const maxPathSize = 1024

// isKept reports whether the value of an index is stored. An index that the database would reject must not block its collection.
func isKept(index []string) bool {
	return len(index) > 0 && slices.Contains(keptIndexes, index[0]) && len(pathOf(index)) <= maxPathSize &&
		!slices.ContainsFunc(index, func(element string) bool { return strings.ContainsRune(element, 0) })
}

// pathOf returns the key under which the value of an index is stored.
func pathOf(index []string) string { return pathPrefix(index) + "]" }

// pathPrefix returns what the paths of all indexes that start with these elements have in common.
func pathPrefix(elements []string) string {
	if len(elements) == 0 {
		return "["
	}
	text, _ := json.Marshal(elements) // strings always encode
	return strings.TrimSuffix(string(text), "]")
}

// value is an entry with the record that set it. The record's index MAC depends on the key, so after a key rotation two records may have
// the same index. Value is nil if the entry doesn't exist.
type value struct {
	Entry
	indexMAC []byte
}

// loadValues returns the stored values whose path starts with prefix.
func (s *Syncer) loadValues(ctx context.Context, name appstate.WAPatchName, prefix string) ([]value, error) {
	stored, err := s.cfg.Store.CollectionValues(ctx, string(name), []byte(prefix))
	if err != nil {
		return nil, err
	}
	values := make([]value, len(stored))
	for i, row := range stored {
		v := value{Entry{Value: new(waSyncAction.SyncActionValue)}, row.IndexMAC}
		if err := json.Unmarshal(row.Path, &v.Index); err != nil {
			return nil, fmt.Errorf("stored index: %w", err)
		}
		if err := proto.Unmarshal(row.Data, v.Value); err != nil {
			return nil, fmt.Errorf("stored value: %w", err)
		}
		values[i] = v
	}
	return values, nil
}

// encode returns the stored form of a value.
func (v value) encode() (stored account.CollectionValue, err error) {
	stored = account.CollectionValue{Path: []byte(pathOf(v.Index)), IndexMAC: v.indexMAC}
	for _, element := range v.Index {
		switch {
		case !strings.Contains(element, "@"):
		case stored.Chat == "":
			stored.Chat = element
		default:
			stored.Sender = element
		}
	}
	if v.Value != nil {
		stored.Data, err = proto.Marshal(v.Value)
	}
	return stored, err
}

// keptPart returns the part of an action that is stored. It removes the authors of messages from ranges, because erasing a person finds
// only the values whose index names them.
func keptPart(action *waSyncAction.SyncActionValue) *waSyncAction.SyncActionValue {
	if action == nil {
		action = new(waSyncAction.SyncActionValue)
	}
	action.Timestamp = proto.Int64(action.GetTimestamp()) // the encoding must not be empty
	for _, messages := range []*waSyncAction.SyncActionMessageRange{
		action.GetArchiveChatAction().GetMessageRange(), action.GetMarkChatAsReadAction().GetMessageRange(),
		action.GetClearChatAction().GetMessageRange(), action.GetDeleteChatAction().GetMessageRange(),
	} {
		for _, message := range messages.GetMessages() {
			if key := message.GetKey(); key != nil {
				key.Participant = nil
			}
		}
	}
	return action
}
