package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func writtenBy(p storetest.Person, id string, at time.Time) account.Incoming {
	return account.Incoming{MessageID: id, Chat: p.LID.String(), Sender: p.LID.String(), Timestamp: at,
		JSON: fmt.Appendf(nil, `{"id":%q,"chat":%q,"from":%[2]q,"lid":%[2]q}`, id, p.LID)}
}

// importPerson stores everything that a new link brings about a person, with one message.
func importPerson(ctx context.Context, a *store.Account, device *wastore.Device, p storetest.Person, id string, at time.Time) error {
	snapshot := storetest.CollectionWith(1, p.LID.String())
	snapshot.Replace = true

	return errors.Join(
		a.Timers.PutTimer(ctx, p.PN.String(), account.ChatTimer{Seconds: 86400, SetAt: at}),
		a.History.PutPairs(ctx, []wastore.LIDMapping{{LID: p.LID, PN: p.PN}}),
		storetest.ErrorOf(a.History.PutNames(ctx, map[types.JID]string{p.PN: "name", p.LID: "name"})),
		device.MsgSecrets.PutMessageSecrets(ctx, []wastore.MessageSecretInsert{{Chat: p.LID, Sender: p.LID, ID: id, Secret: []byte("key")}}),
		device.Contacts.PutAllContactNames(ctx, []wastore.ContactEntry{{JID: p.PN, FullName: "saved for " + id}}),
		device.ChatSettings.PutPinned(ctx, p.PN, true),
		a.Collections.FollowCollection(ctx, *device.ID, "regular"),
		a.Collections.UpdateCollection(ctx, *device.ID, "regular", snapshot),
		a.Files.PutFile(ctx, account.FileRecord{MessageID: id, Chat: p.LID.String(), Sender: p.LID.String(), At: at, Message: []byte("file")}),
		a.Inbox.PutImported(ctx, []account.Incoming{writtenBy(p, id, at)}),
	)
}

func wantNoEva(t *testing.T, s *store.Store) {
	t.Helper()
	found := tablesWith(t, s, storetest.Eva.LID.User, storetest.EvasSecret)
	delete(found, "timers") // they stay under the LID
	if withNumber := tablesWith(t, s, storetest.Eva.PN.User); len(found)+len(withNumber) > 0 {
		t.Errorf("Eva is in %v, and her number in %v", found, withNumber)
	}
}

func TestImportSkipsWhatPrecedesAnErasure(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		before := time.Now().Truncate(time.Second)
		storetest.Must(t, a.Purge.ErasePerson(ctx, evaByPhone, nil)) // her LID is still unknown
		after := time.Now().Truncate(time.Second)

		reply := writtenBy(storetest.Leo, "REPLY", before)
		reply.JSON = fmt.Appendf(nil, `{"text":"ask @%s","reply_to":{"sender":%q,"text":%q}}`,
			storetest.Eva.LID.User, storetest.Eva.PN, storetest.EvasSecret)
		reply.Payload, _ = proto.Marshal(&waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{ContextInfo: &waE2E.ContextInfo{
			Participant: new(storetest.Eva.LID.String()), QuotedMessage: &waE2E.Message{Conversation: new(storetest.EvasSecret)},
		}}})
		notice := fmt.Appendf(nil, `{"participants":[{"lid":%q}]}`, storetest.Eva.LID)

		a, device, _ := storetest.PairedAccount(t, s, 5, 11, firstNumber)
		storetest.Must(t, errors.Join(
			importPerson(ctx, a, device, storetest.Leo, "LEO", before),
			importPerson(ctx, a, device, storetest.Eva, "OLD", before),
			a.Inbox.PutImported(ctx, []account.Incoming{reply}),
			a.Inbox.PutIncoming(ctx, writtenBy(storetest.Eva, "RECOVERED", before)),
			a.Log.Put(ctx, account.EventGroupJoined, before, notice),
		))
		wantNoEva(t, s)

		storetest.Must(t, importPerson(ctx, a, device, storetest.Eva, "NEW", after))
		if !tablesWith(t, s, storetest.Eva.PN.User)["known_numbers"] {
			t.Error("her new message lacks her pair")
		}

		storetest.Must(t, importPerson(ctx, a, device, storetest.Eva, "OLDER", before))
		rows := storetest.DumpTables(t, s)
		for text, want := range map[string]bool{
			`"LEO"`: true, "saved for LEO": true, "ask @…": true, `"NEW"`: true, "saved for OLDER": true, `"OLDER"`: false,
		} {
			if strings.Contains(rows, text) != want {
				t.Errorf("%s is stored: %v", text, !want)
			}
		}
	})
}

func TestErasureDuringAnImportLeavesNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		written := time.Now()
		storetest.Must(t, importPerson(ctx, a, device, storetest.Eva, "FIRST", written))

		done := make(chan error, 1)
		go func() { done <- a.Purge.ErasePerson(ctx, evaByPhone, func([]byte) {}) }()
		for i := 0; len(done) == 0; i++ {
			storetest.Must(t, importPerson(ctx, a, device, storetest.Eva, fmt.Sprint("M", i), written))
		}

		storetest.Must(t, errors.Join(<-done, importPerson(ctx, a, device, storetest.Eva, "LAST", written)))
		wantNoEva(t, s)
	})
}

func TestErasureKeepsPlaintextsThatMayBeUnhandled(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		want := func(stored map[string]bool) {
			t.Helper()
			for text, want := range stored {
				if tablesWith(t, s, text)["whatsmeow_event_buffer"] != want {
					t.Errorf("%q is stored: %v", text, !want)
				}
			}
		}

		storetest.Must(t, errors.Join(
			device.EventBuffer.PutBufferedEvent(ctx, [32]byte{1}, []byte("left behind"), time.Now()),
			a.History.PutChunk(ctx, account.HistoryChunk{ID: "1", Announcement: []byte("announcement")}),
			a.Purge.ErasePerson(ctx, evaByPhone, nil),
		))
		want(map[string]bool{"left behind": true})

		caughtUp := time.Now()
		storetest.Must(t, device.EventBuffer.PutBufferedEvent(ctx, [32]byte{2}, []byte("in flight"), time.Now()))
		storetest.Must(t, a.Purge.CaughtUp(ctx, caughtUp))
		want(map[string]bool{"left behind": false, "announcement": true, "in flight": true})
	})
}
