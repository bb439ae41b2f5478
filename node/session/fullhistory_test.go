package session

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// pairForFullHistory links an account whose phone has no old messages, and waits for its recent history.
func (fx *fixture) pairForFullHistory(acct *fakeAccount) *Session {
	fx.t.Helper()
	acct.settings.History = account.HistoryFull
	s := fx.pair(acct)
	fx.shareRecent(100)
	fx.awaitImport(acct)
	return s
}

// shareFull is like shareRecent, for a chunk of the full history with messages from friend.
func (fx *fixture) shareFull(progress uint32, ids ...string) {
	fx.t.Helper()
	chat := oldChat(friend)
	for _, id := range ids {
		chat.Messages = append(chat.Messages, &waHistorySync.HistorySyncMsg{Message: oldText(id, "hola", time.Unix(1_700_000_000, 0))})
	}
	fx.must(fx.emu.ShareHistory(mine, &waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_FULL.Enum(), ChunkOrder: &progress, Progress: &progress,
		Conversations: []*waHistorySync.Conversation{chat},
	}))
}

func (fx *fixture) waitHistoryEvent(acct *fakeAccount, state account.HistoryState, imported, skipped int) {
	fx.t.Helper()
	want := fmt.Sprintf(`"state":%q,"imported":%d,"skipped":%d`, state, imported, skipped)
	fx.eventually(want, func() bool {
		found, _ := acct.matching(func(e account.Event) bool {
			return e.Name == account.EventSessionHistory && strings.Contains(string(e.Payload), want)
		})
		return len(found) > 0
	})
}

func TestSilenceEndsAFullImport(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stopsMidway, endsWithRecent bool
		want                        account.HistoryState
	}{
		"small account":     {false, false, account.HistoryDone},
		"phone stops":       {true, false, account.HistoryStalled},
		"late recent chunk": {true, true, account.HistoryStalled},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			acct := newFakeAccount(t)
			s := fx.pairForFullHistory(acct)
			if c.stopsMidway {
				fx.shareFull(50)
				fx.awaitImport(acct)
			}
			if c.endsWithRecent {
				fx.shareRecent(100)
				fx.awaitImport(acct)
			}
			awaitFetches(t, s)
			stopNow(t, s)

			// The next owner waits for the rest of the time.
			acct.update(func() { acct.historyImport.UpdatedAt = time.Now().Add(time.Second - account.HistoryPatience) })
			fx.waitState(fx.start(acct), account.Ready)
			fx.waitHistoryEvent(acct, c.want, 0, 0)

			fx.shareFull(100, "LATE")
			fx.waitHistoryEvent(acct, account.HistoryDone, 1, 0)
		})
	}
}

func TestFullImportEndsAt250000Messages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pairForFullHistory(acct)
	fx.shareFull(10, "A")
	fx.waitHistoryEvent(acct, account.HistoryImporting, 1, 0)
	acct.update(func() { acct.historyImport.Imported = 249_999 })

	fx.shareFull(50, "B", "C")
	fx.shareFull(100, "D")
	fx.waitHistoryEvent(acct, account.HistoryDone, 250_000, 2)
}

func TestUrgentChunkOvertakesAFullImport(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	began := make(chan string, 3)
	held, release := context.WithCancel(t.Context())
	defer release()
	acct.onImport = func(first account.Incoming) {
		began <- first.MessageID
		<-held.Done()
	}
	fx.pairForFullHistory(acct)

	fx.shareFull(50, "FIRST")
	fx.eventually("the first batch", func() bool { return len(began) == 1 })
	fx.shareFull(100, "LAST")
	fx.shareRecent(100, oldChat(friend, oldText("URGENT", "hola", time.Now())))
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "doesn't wait for the import"})
	release()

	fx.waitHistoryEvent(acct, account.HistoryDone, 3, 0)
	if got, want := []string{<-began, <-began, <-began}, []string{"FIRST", "URGENT", "LAST"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
