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
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// historyChunk returns a history chunk with the names, LIDs, tokens and secrets of the given number of people, and a
// message of the given size from each.
func historyChunk(people, size int) *waHistorySync.HistorySync {
	chunk := &waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_RECENT.Enum()}
	noise := rand.NewChaCha8([32]byte{1})
	for i := range people {
		phone, lid := fmt.Sprintf("54911%08d@s.whatsapp.net", 1000+i), fmt.Sprintf("77%08d@lid", 1000+i)
		text := make([]byte, size)
		_, _ = noise.Read(text)
		chunk.Pushnames = append(chunk.Pushnames, &waHistorySync.Pushname{ID: &phone, Pushname: proto.String(fmt.Sprint("Person ", i))})
		chunk.PhoneNumberToLidMappings = append(chunk.PhoneNumberToLidMappings,
			&waHistorySync.PhoneNumberToLIDMapping{PnJID: &phone, LidJID: &lid})
		chunk.Conversations = append(chunk.Conversations, &waHistorySync.Conversation{
			ID: &lid, TcToken: []byte("token of " + lid), TcTokenTimestamp: proto.Uint64(uint64(time.Now().Unix())),
			Messages: []*waHistorySync.HistorySyncMsg{{Message: &waWeb.WebMessageInfo{
				Key:              &waCommon.MessageKey{RemoteJID: &lid, FromMe: proto.Bool(false), ID: proto.String(fmt.Sprint("OLD", i))},
				Message:          &waE2E.Message{ImageMessage: &waE2E.ImageMessage{JPEGThumbnail: text}},
				MessageTimestamp: proto.Uint64(uint64(time.Now().Unix())), MessageSecret: []byte(fmt.Sprintf("%032d", i)),
			}}},
		})
	}
	return chunk
}

// importedCounts returns how many names, LIDs, tokens and secrets the account has imported from historyChunk.
func (acct *fakeAccount) importedCounts(t *testing.T) (n [4]int) {
	t.Helper()
	acct.mu.Lock()
	for who := range acct.names {
		if who.User != mine && who.User != friend {
			n[0]++
		}
	}
	acct.mu.Unlock()
	for i, query := range []string{"whatsmeow_lid_map WHERE lid LIKE '77%'", "whatsmeow_privacy_tokens WHERE their_jid LIKE '77%'",
		"whatsmeow_message_secrets WHERE message_id LIKE 'OLD%'"} {
		if err := acct.db.QueryRow("SELECT count(*) FROM " + query).Scan(&n[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	return n
}

// Data about people is imported from chunks of any size, regardless of the settings, and causes no events.
func TestLargeHistoryChunkIsImported(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	const people = 300
	if err := fx.emu.ShareHistory(mine, historyChunk(people, 16<<10)); err != nil { // 4.7 MiB of incompressible data
		t.Fatal(err)
	}
	fx.eventually("the import", func() bool {
		return !acct.HasChunks() && acct.importedCounts(t) == [4]int{people, people, people, people}
	})
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if len(acct.incoming) != 0 || s.Snapshot().State != account.Ready {
		t.Errorf("got %d events and state %s, want none and READY", len(acct.incoming), s.Snapshot().State)
	}
}

// A slow download doesn't delay messages, and the next owner resumes an unfinished import.
func TestHistoryImportRunsInBackgroundAndResumes(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	requested, release := make(chan struct{}, 10), make(chan struct{})
	fx.emu.Media.Before(func(http.ResponseWriter) bool { requested <- struct{}{}; <-release; return true })
	if err := fx.emu.ShareHistory(mine, historyChunk(3, 10)); err != nil {
		t.Fatal(err)
	}
	<-requested
	id, err := fx.emu.SendMessage(friend, mine, "hello")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the message", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); _, ok := acct.incoming[id]; return ok })
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	close(release)
	if n := acct.importedCounts(t); n != [4]int{} || !acct.HasChunks() {
		t.Fatalf("imported %v before the chunk was downloaded", n)
	}
	fx.waitState(fx.start(acct), account.Ready)
	fx.eventually("the chunk", func() bool { return !acct.HasChunks() && acct.importedCounts(t) == [4]int{3, 3, 3, 3} })
}

// The most recent chats arrive inline in a message, so they don't wait for another account's download.
func TestInlineHistoryDoesNotWaitForDownloads(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	s := fx.pair(newFakeAccount(t))
	if _, err := s.Send(t.Context(), keyedText("k", "hello")); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the message", func() bool { return len(fx.inbox(friend)) == 1 })
	requested, release := make(chan struct{}, 10), make(chan struct{})
	fx.emu.Media.Before(func(http.ResponseWriter) bool { requested <- struct{}{}; <-release; return true })
	defer close(release)
	if err := fx.emu.ShareHistory(mine, historyChunk(3, 10)); err != nil {
		t.Fatal(err)
	}
	<-requested
	acct := newFakeAccount(t)
	acct.settings = account.Settings{History: account.HistoryRecent}
	other := fx.start(acct)
	if _, err := fx.emu.Scan(t.Context(), friend, fx.waitState(other, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the old message", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); return len(acct.incoming) == 1 })
}

func TestUnreadableHistoryChunksAreSkipped(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	own := s.client.Store.GetJID().ToNonAD()
	for i, chunk := range []*waE2E.HistorySyncNotification{
		{DirectPath: proto.String("//elsewhere.example/"), FileLength: proto.Uint64(1 << 40)},
		{InitialHistBootstrapInlinePayload: []byte("no zlib")},
	} {
		chunk.SyncType = waE2E.HistorySyncType_INITIAL_BOOTSTRAP.Enum()
		e := &events.Message{Info: types.MessageInfo{ID: fmt.Sprint("OFFER", i), Timestamp: time.Now(),
			MessageSource: types.MessageSource{Chat: own, Sender: own, IsFromMe: true}},
			RawMessage: &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{HistorySyncNotification: chunk}}}
		if !s.handleEvent(s.client, e.UnwrapRaw()) {
			t.Error("the notification was not acknowledged")
		}
	}
	if err := fx.emu.ShareHistory(mine, historyChunk(3, 10)); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the valid chunk", func() bool { return !acct.HasChunks() && acct.importedCounts(t) == [4]int{3, 3, 3, 3} })
}

// If the settings enable history, messages from before the pairing become events.
func TestOldMessagesAreImportedIfEnabled(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	for _, number := range []string{mine, friend} {
		if _, err := fx.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"one", "two", "three"} {
		if _, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	fx.inbox(mine) // makes sure that the phone has them
	acct := newFakeAccount(t)
	acct.settings = account.Settings{History: account.HistoryRecent, DeviceName: "Shop"}
	s := fx.start(acct)
	qr := fx.waitState(s, account.QRRequired)
	if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	texts := func() (all []string) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		for _, in := range acct.incoming {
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
	fx.eventually("the old chats", func() bool { return slices.Equal(texts(), []string{"one", "three", "two"}) })
}
