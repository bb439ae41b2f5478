package session

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// taught returns a piece of history with that many people, their names, LIDs, tokens and secrets, and messages of the
// given size.
func taught(people, size int) *waHistorySync.HistorySync {
	piece := &waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_RECENT.Enum()}
	noise := rand.NewChaCha8([32]byte{1})
	for i := range people {
		phone, lid := fmt.Sprintf("54911%08d@s.whatsapp.net", 1000+i), fmt.Sprintf("77%08d@lid", 1000+i)
		text := make([]byte, size)
		_, _ = noise.Read(text)
		piece.Pushnames = append(piece.Pushnames, &waHistorySync.Pushname{ID: &phone, Pushname: proto.String(fmt.Sprint("Person ", i))})
		piece.PhoneNumberToLidMappings = append(piece.PhoneNumberToLidMappings,
			&waHistorySync.PhoneNumberToLIDMapping{PnJID: &phone, LidJID: &lid})
		piece.Conversations = append(piece.Conversations, &waHistorySync.Conversation{
			ID: &lid, TcToken: []byte("token of " + lid), TcTokenTimestamp: proto.Uint64(uint64(time.Now().Unix())),
			Messages: []*waHistorySync.HistorySyncMsg{{Message: &waWeb.WebMessageInfo{
				Key:              &waCommon.MessageKey{RemoteJID: &lid, FromMe: proto.Bool(false), ID: proto.String(fmt.Sprint("OLD", i))},
				Message:          &waE2E.Message{ImageMessage: &waE2E.ImageMessage{JPEGThumbnail: text}},
				MessageTimestamp: proto.Uint64(uint64(time.Now().Unix())), MessageSecret: []byte(fmt.Sprintf("%032d", i)),
			}}},
		})
	}
	return piece
}

// knows returns how many names, LIDs, tokens and secrets of these people the account has.
func (m *memory) knows(t *testing.T) (n [4]int) {
	t.Helper()
	m.mu.Lock()
	for who := range m.names {
		if who.User != mine && who.User != friend {
			n[0]++
		}
	}
	m.mu.Unlock()
	for i, query := range []string{"whatsmeow_lid_map WHERE lid LIKE '77%'", "whatsmeow_privacy_tokens WHERE their_jid LIKE '77%'",
		"whatsmeow_message_secrets WHERE message_id LIKE 'OLD%'"} {
		if err := m.db.QueryRow("SELECT count(*) FROM " + query).Scan(&n[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	return n
}

// The data about people in the history is stored for pieces of any size, whatever the settings, and causes no events.
func TestHistoryIsLearntFromPiecesOfAnySize(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	const people = 300
	if err := w.emu.ShareHistory(mine, taught(people, 16<<10)); err != nil { // 4.7 MiB of incompressible data
		t.Fatal(err)
	}
	w.eventually("all of it", func() bool { return !m.HasPieces() && m.knows(t) == [4]int{people, people, people, people} })
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.incoming) != 0 || s.Snapshot().State != account.Ready {
		t.Errorf("%d events, %s", len(m.incoming), s.Snapshot().State)
	}
}

// A slow download delays no messages, and the next owner continues an unfinished import.
func TestHistoryIsTakenBesideMessagesAndByTheNextOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	asked, silent := make(chan struct{}, 10), make(chan struct{})
	w.emu.Media.Before(func(http.ResponseWriter) bool { asked <- struct{}{}; <-silent; return true })
	if err := w.emu.ShareHistory(mine, taught(3, 10)); err != nil {
		t.Fatal(err)
	}
	<-asked
	id, err := w.emu.SendMessage(friend, mine, "hello")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the message", func() bool { m.mu.Lock(); defer m.mu.Unlock(); _, ok := m.incoming[id]; return ok })
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	close(silent)
	if n := m.knows(t); n != [4]int{} || !m.HasPieces() {
		t.Fatalf("%v before the piece has come", n)
	}
	w.waitFor(w.start(m), account.Ready)
	w.eventually("the piece", func() bool { return !m.HasPieces() && m.knows(t) == [4]int{3, 3, 3, 3} })
}

// The latest chats arrive inside a message, and don't wait for another account's download.
func TestTheLatestChatsWaitForNoDownload(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	s := w.pair(newMemory(t))
	if _, err := s.Send(t.Context(), message("k", "hello")); err != nil {
		t.Fatal(err)
	}
	w.eventually("the message", func() bool { return len(w.inbox(friend)) == 1 })
	asked, silent := make(chan struct{}, 10), make(chan struct{})
	w.emu.Media.Before(func(http.ResponseWriter) bool { asked <- struct{}{}; <-silent; return true })
	defer close(silent)
	if err := w.emu.ShareHistory(mine, taught(3, 10)); err != nil {
		t.Fatal(err)
	}
	<-asked
	m := newMemory(t)
	m.set = account.Settings{History: account.HistoryRecent}
	other := w.start(m)
	if _, err := w.emu.Scan(t.Context(), friend, w.waitFor(other, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	w.eventually("the old message", func() bool { m.mu.Lock(); defer m.mu.Unlock(); return len(m.incoming) == 1 })
}

// The import skips a piece that is gone or unreadable, and continues with the next.
func TestPiecesThatCannotBeReadAreGivenUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	own := s.client.Store.GetJID().ToNonAD()
	for i, piece := range []*waE2E.HistorySyncNotification{
		{DirectPath: proto.String("//elsewhere.example/"), FileLength: proto.Uint64(1 << 40)},
		{InitialHistBootstrapInlinePayload: []byte("no zlib")},
	} {
		piece.SyncType = waE2E.HistorySyncType_INITIAL_BOOTSTRAP.Enum()
		e := &events.Message{Info: types.MessageInfo{ID: fmt.Sprint("OFFER", i), Timestamp: time.Now(),
			MessageSource: types.MessageSource{Chat: own, Sender: own, IsFromMe: true}},
			RawMessage: &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{HistorySyncNotification: piece}}}
		if !s.handle(s.client, e.UnwrapRaw()) {
			t.Error("the offer is not acknowledged, and would come again")
		}
	}
	if err := w.emu.ShareHistory(mine, taught(3, 10)); err != nil {
		t.Fatal(err)
	}
	w.eventually("the good piece", func() bool { return !m.HasPieces() && m.knows(t) == [4]int{3, 3, 3, 3} })
}

// If the settings ask for old chats, messages from before the pairing become events.
func TestOldChatsAreTakenWhereTheyAreWanted(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	for _, number := range []string{mine, friend} {
		if _, err := w.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"one", "two", "three"} {
		if _, err := w.emu.Write(friend, phone.Writing{To: mine, Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	w.inbox(mine) // makes sure that the phone has them
	m := newMemory(t)
	m.set = account.Settings{History: account.HistoryRecent, DeviceName: "Shop"}
	s := w.start(m)
	qr := w.waitFor(s, account.QRRequired)
	if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	texts := func() (all []string) {
		m.mu.Lock()
		defer m.mu.Unlock()
		for _, in := range m.incoming {
			var p struct {
				Text    string
				Offline bool
				History bool
			}
			if err := json.Unmarshal(in.JSON, &p); err != nil || in.Event != account.EventMessage || !p.Offline || !p.History {
				t.Errorf("%+v, %v", in, err)
			}
			all = append(all, p.Text)
		}
		slices.Sort(all)
		return all
	}
	w.eventually("the old chats", func() bool { return slices.Equal(texts(), []string{"one", "three", "two"}) })
}
