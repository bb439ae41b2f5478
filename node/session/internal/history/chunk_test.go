package history

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/lib/testwait"
)

// compress compresses a chunk as a phone does.
func compress(t testing.TB, plain []byte) *bytes.Buffer {
	t.Helper()
	var out bytes.Buffer
	to := zlib.NewWriter(&out)
	if _, err := to.Write(plain); err != nil {
		t.Fatal(err)
	}
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}
	return &out
}

// collector returns a Visitor that appends what it receives to all.
func collector(all *[]string) Visitor {
	record := func(format string, args ...any) error { *all = append(*all, fmt.Sprintf(format, args...)); return nil }
	return Visitor{
		Own:  types.NewJID("1", types.DefaultUserServer),
		Pair: func(p wastore.LIDMapping) error { return record("pair %s %s", p.PN, p.LID) },
		Name: func(jid types.JID, name string) error { return record("name %s %s", jid, name) },
		Token: func(token wastore.PrivacyToken) error {
			return record("token %s %s %d %v", token.User, token.Token, token.Timestamp.Unix(), token.SenderTimestamp.IsZero())
		},
		Secret: func(s wastore.MessageSecretInsert) error {
			return record("secret %s %s %s %s", s.Chat, s.Sender, s.ID, s.Secret)
		},
		Salt: func(salt []byte) error { return record("salt %s", salt) },
		Timer: func(jid types.JID, seconds uint32, since int64) error {
			return record("timer %s %d %d", jid, seconds, since)
		},
	}
}

func historyMessage(id, text string, fromMe bool, participant string) *waHistorySync.HistorySyncMsg {
	key := &waCommon.MessageKey{FromMe: &fromMe, ID: &id}
	if participant != "" {
		key.Participant = &participant
	}
	return &waHistorySync.HistorySyncMsg{Message: &waWeb.WebMessageInfo{
		Key: key, Message: &waE2E.Message{Conversation: &text}, MessageTimestamp: proto.Uint64(9), MessageSecret: []byte("of " + id),
	}}
}

// Read yields the data that whatsmeow stores and, on request, the messages that aren't too large.
func TestRead(t *testing.T) {
	large := string(make([]byte, maxMessage+1))
	chunk, err := proto.Marshal(&waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_RECENT.Enum(),
		Conversations: []*waHistorySync.Conversation{
			{ID: proto.String("5@lid"), PnJID: proto.String("55@s.whatsapp.net"), TcToken: []byte("T"), TcTokenTimestamp: proto.Uint64(7),
				EphemeralExpiration: proto.Uint32(86_400), EphemeralSettingTimestamp: proto.Int64(3),
				Messages: []*waHistorySync.HistorySyncMsg{historyMessage("A", "a", false, ""), historyMessage("B", large, true, "")}},
			{ID: proto.String("6@g.us"), Messages: []*waHistorySync.HistorySyncMsg{
				historyMessage("C", "c", false, "5:3@lid"), historyMessage("D", "d", false, "")}},
			{ID: proto.String("")},
		},
		Pushnames: []*waHistorySync.Pushname{{ID: proto.String("5@lid"), Pushname: proto.String("Eva")},
			{ID: proto.String("7@lid"), Pushname: proto.String("-")},
			{ID: proto.String("8@lid"), Pushname: proto.String(large)}},
		GlobalSettings:           &waHistorySync.GlobalSettings{ChatDbLidMigrationTimestamp: proto.Int64(4)},
		PhoneNumberToLidMappings: []*waHistorySync.PhoneNumberToLIDMapping{{PnJID: proto.String("9@c.us"), LidJID: proto.String("99@lid")}},
		CompanionMetaNonce:       proto.String("N"), NctSalt: []byte("S"),
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"secret 5@lid 5@lid A of A", "secret 5@lid 1@s.whatsapp.net B of B", "timer 5@lid 86400 3", "pair 55@s.whatsapp.net 5@lid",
		"token 5@lid T 7 true", "secret 6@g.us 5@lid C of C", "name 5@lid Eva", "pair 9@s.whatsapp.net 99@lid", "salt S",
	}
	for _, events := range []bool{false, true} {
		var got, texts []string
		visitor := collector(&got)
		if events {
			visitor.Message = func(_ types.JID, m *waWeb.WebMessageInfo) error {
				texts = append(texts, m.GetMessage().GetConversation())
				return nil
			}
		}
		if err := visitor.Read(t.Context(), compress(t, chunk)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q, %v", got, err)
		}
		if events && !slices.Equal(texts, []string{"a", "c", "d"}) {
			t.Errorf("got %d texts, want a, c and d", len(texts))
		}
	}
}

func TestReadRejectsOversizedAndTruncatedChunks(t *testing.T) {
	var got []string
	unknown := append([]byte{0xf2, 0x3f, 0x80, 0x80, 0x80, 0x02}, make([]byte, 4<<20)...) // field 1022 with 4 MB
	if err := collector(&got).readUpTo(compress(t, bytes.Repeat(unknown, 3)), 8<<20); !errors.Is(err, errTooLarge) {
		t.Error(err)
	}
	if err := collector(&got).readUpTo(compress(t, unknown[:1000]), 8<<20); err == nil || errors.Is(err, errTooLarge) {
		t.Error(err)
	}
	if len(got) != 0 {
		t.Error(got)
	}
}

func TestReadStopsWhenCanceled(t *testing.T) {
	chunk := &waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_PUSH_NAME.Enum()}
	noise := rand.NewChaCha8([32]byte{1})
	for i := range 10_000 {
		chunk.Pushnames = append(chunk.Pushnames, &waHistorySync.Pushname{
			ID: proto.String(fmt.Sprint(i, "@lid")), Pushname: proto.String(fmt.Sprintf("%x", noise.Uint64()))})
	}
	plain, err := proto.Marshal(chunk)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	visited := 0
	visitor := Visitor{Name: func(types.JID, string) error { cancel(); visited++; return nil }}
	if err := visitor.Read(ctx, compress(t, plain)); !errors.Is(err, context.Canceled) || visited == len(chunk.Pushnames) {
		t.Errorf("got %v after %d names, want an early context.Canceled", err, visited)
	}
}

// Read returns without a panic, whatever a phone sends.
func FuzzRead(f *testing.F) {
	name, err := proto.Marshal(&waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_PUSH_NAME.Enum(),
		Pushnames: []*waHistorySync.Pushname{{ID: proto.String("5@lid"), Pushname: proto.String("Eva")}},
		Conversations: []*waHistorySync.Conversation{{ID: proto.String("5@lid"),
			Messages: []*waHistorySync.HistorySyncMsg{historyMessage("A", "a", false, "")}}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(name)
	f.Add([]byte{0x12, 0xff, 0xff, 0xff, 0xff, 0x07, 0x0a})
	f.Fuzz(func(t *testing.T, plain []byte) {
		var got []string
		start := time.Now()
		_ = collector(&got).Read(t.Context(), compress(t, plain))
		if took := time.Since(start); took > testwait.Timeout {
			t.Error(took)
		}
	})
}
