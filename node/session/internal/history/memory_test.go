package history

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// emptyList returns a list message, each of whose rows takes two bytes until it is decoded.
func emptyList(id string, rows int) *waHistorySync.HistorySyncMsg {
	section := &waE2E.ListMessage_Section{Rows: slices.Repeat([]*waE2E.ListMessage_Row{{}}, rows)}
	m := historyMessage(id, "", false, "")
	m.Message.Message = &waE2E.Message{ListMessage: &waE2E.ListMessage{Sections: []*waE2E.ListMessage_Section{section}}}
	return m
}

// readChat reads a chunk with one chat, and returns its messages and secrets.
func readChat(t *testing.T, messages ...*waHistorySync.HistorySyncMsg) (old *messageHeap, secrets []string) {
	t.Helper()
	chunk, err := proto.Marshal(&waHistorySync.HistorySync{
		SyncType:      waHistorySync.HistorySync_RECENT.Enum(),
		Conversations: []*waHistorySync.Conversation{{ID: proto.String("5@lid"), Messages: messages}},
	})
	if err != nil {
		t.Fatal(err)
	}

	old = &messageHeap{limit: recentLimit, cutoffs: make(cutoffs)}
	visitor := collector(&secrets)
	visitor.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
		event, err := new(whatsmeow.Client).ParseWebMessage(chat, m)
		if err == nil {
			old.add(event)
		}
		return err
	}
	if err := visitor.Read(t.Context(), compress(t, chunk)); err != nil {
		t.Fatal(err)
	}
	return old, secrets
}

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func TestKeptMessagesTakeTheMemoryThatIsCounted(t *testing.T) {
	const count = 100
	before := liveBytes()
	old, _ := readChat(t, slices.Repeat([]*waHistorySync.HistorySyncMsg{emptyList("A", 9000)}, count)...)
	if used := liveBytes() - before; old.Len() != count || used > 2*old.bytes {
		t.Errorf("%d messages of %d bytes take %d bytes", old.Len(), old.bytes, used)
	}
}

func TestMessageWithTooManyPartsIsNotDecoded(t *testing.T) {
	if old, secrets := readChat(t, emptyList("A", 30_000), emptyList("B", 10)); old.Len() != 1 || len(secrets) != 2 {
		t.Errorf("got %d messages and the secrets %q, want one message and both secrets", old.Len(), secrets)
	}
}

func TestOversizedSecretsAreSkipped(t *testing.T) {
	large := historyMessage("A", "a", false, "")
	large.Message.MessageSecret = make([]byte, maxToken+1)
	if _, secrets := readChat(t, large, historyMessage(strings.Repeat("B", maxJID+1), "b", false, "")); len(secrets) != 0 {
		t.Errorf("got %d secrets", len(secrets))
	}
}

func TestKeptMessagesDecodeAsWhatsmeowParsesThem(t *testing.T) {
	edit := historyMessage("B", "", false, "")
	wrapped := historyMessage("A", "table for 2", false, "")
	wrapped.Message.Message = &waE2E.Message{EphemeralMessage: &waE2E.FutureProofMessage{Message: wrapped.Message.Message}}
	edit.Message.Message = &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_MESSAGE_EDIT.Enum(), Key: wrapped.Message.Key,
		EditedMessage: &waE2E.Message{Conversation: proto.String("table for 6")},
	}}

	old, _ := readChat(t, edit, wrapped)
	got := slices.Collect(old.oldestFirst())
	for i, m := range []*waHistorySync.HistorySyncMsg{wrapped, edit} {
		want, err := new(whatsmeow.Client).ParseWebMessage(got[i].Info.Chat, m.Message)
		if err != nil || got[i].Info.ID != want.Info.ID || got[i].IsEphemeral != want.IsEphemeral || !proto.Equal(got[i].Message, want.Message) {
			t.Errorf("got %v, want %v, %v", got[i], want, err)
		}
	}
}
