package store_test

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// pruneAlways makes every call of DeleteExpiredPrivacyTokens write, for the devices that s loads afterwards.
func pruneAlways(s *store.Store) *store.Store {
	s.Devices.PruneInterval = time.Nanosecond
	return s
}

// accountWrites returns all methods that change an account's stored state, with arguments that cause a change.
// TestEveryWriteIsListed compares them with whatsmeow's interfaces. The account's store must have been passed to
// pruneAlways.
func accountWrites(a *store.Account, device *wastore.Device) map[string]func(ctx context.Context) error {
	s := storetest.Stores(device)
	them := types.JID{User: "5491100000009", Server: types.DefaultUserServer}
	lid := types.JID{User: "900000000009", Server: types.HiddenUserServer}
	var hash [32]byte
	return map[string]func(context.Context) error{
		"PutIdentity":         func(ctx context.Context) error { return s.PutIdentity(ctx, "new:1", hash) },
		"DeleteAllIdentities": func(ctx context.Context) error { return s.DeleteAllIdentities(ctx, "them") },
		"DeleteIdentity":      func(ctx context.Context) error { return s.DeleteIdentity(ctx, "them:1") },
		"PutSession":          func(ctx context.Context) error { return s.PutSession(ctx, "them:1", []byte("late")) },
		"PutManySessions": func(ctx context.Context) error {
			return s.PutManySessions(ctx, map[string][]byte{"them:1": []byte("late"), "a:1": []byte("x")})
		},
		"DeleteAllSessions":     func(ctx context.Context) error { return s.DeleteAllSessions(ctx, "them") },
		"DeleteSession":         func(ctx context.Context) error { return s.DeleteSession(ctx, "them:1") },
		"MigratePNToLID":        func(ctx context.Context) error { return s.MigratePNToLID(ctx, them, lid) },
		"GetOrGenPreKeys":       func(ctx context.Context) error { _, err := s.GetOrGenPreKeys(ctx, 100); return err },
		"GenOnePreKey":          func(ctx context.Context) error { _, err := s.GenOnePreKey(ctx); return err },
		"RemovePreKey":          func(ctx context.Context) error { return s.RemovePreKey(ctx, 1) },
		"MarkPreKeysAsUploaded": func(ctx context.Context) error { return s.MarkPreKeysAsUploaded(ctx, 1000) },
		"PutSenderKey":          func(ctx context.Context) error { return s.PutSenderKey(ctx, "g", "them:1", []byte("late")) },
		"PutAppStateSyncKey": func(ctx context.Context) error {
			return s.PutAppStateSyncKey(ctx, []byte("k"), wastore.AppStateSyncKey{Data: []byte("d"), Fingerprint: []byte("f"), Timestamp: 9})
		},
		"PutAppStateVersion":    func(ctx context.Context) error { return storetest.StorePatch(ctx, s, "n", 7, nil, nil) },
		"DeleteAppStateVersion": func(ctx context.Context) error { return s.DeleteAppStateVersion(ctx, "doomed") },
		"PutAppStateMutationMACs": func(ctx context.Context) error {
			return storetest.StorePatch(ctx, s, "old", 3, nil, []wastore.AppStateMutationMAC{
				{IndexMAC: bytes.Repeat([]byte{2}, 32), ValueMAC: make([]byte, 32)}})
		},
		"DeleteAppStateMutationMACs": func(ctx context.Context) error {
			return storetest.StorePatch(ctx, s, "old", 3, [][]byte{bytes.Repeat([]byte{1}, 32)}, nil)
		},
		"FollowCollection": func(ctx context.Context) error { return a.Collections.FollowCollection(ctx, *device.ID, "late") },
		"PutRecoveryRequest": func(ctx context.Context) error {
			return a.Collections.PutRecoveryRequest(ctx, *device.ID, "seeded", time.Now())
		},
		"UpdateCollection": func(ctx context.Context) error {
			return a.Collections.UpdateCollection(ctx, *device.ID, "seeded", storetest.CollectionWith(9, "late"))
		},
		"PutPushName":     func(ctx context.Context) error { _, _, err := s.PutPushName(ctx, them, "late"); return err },
		"PutBusinessName": func(ctx context.Context) error { _, _, err := s.PutBusinessName(ctx, them, "late"); return err },
		"PutContactName":  func(ctx context.Context) error { return s.PutContactName(ctx, them, "late", "late") },
		"PutAllContactNames": func(ctx context.Context) error {
			return s.PutAllContactNames(ctx, []wastore.ContactEntry{{JID: them, FirstName: "l", FullName: "late"}})
		},
		"PutManyRedactedPhones": func(ctx context.Context) error {
			return s.PutManyRedactedPhones(ctx, []wastore.RedactedPhoneEntry{{JID: lid, RedactedPhone: "+54"}})
		},
		"PutMutedUntil": func(ctx context.Context) error { return s.PutMutedUntil(ctx, them, time.Unix(99, 0)) },
		"PutPinned":     func(ctx context.Context) error { return s.PutPinned(ctx, them, true) },
		"PutArchived":   func(ctx context.Context) error { return s.PutArchived(ctx, them, true) },
		"PutMessageSecrets": func(ctx context.Context) error {
			return s.PutMessageSecrets(ctx, []wastore.MessageSecretInsert{{Chat: them, Sender: them, ID: "L", Secret: []byte("s")}})
		},
		"PutMessageSecret": func(ctx context.Context) error { return s.PutMessageSecret(ctx, them, them, "LATE", []byte("s")) },
		"PutPrivacyTokens": func(ctx context.Context) error {
			return s.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: them, Token: []byte("late"), Timestamp: time.Unix(99, 0)})
		},
		"DeleteExpiredPrivacyTokens": func(ctx context.Context) error {
			_, err := s.DeleteExpiredPrivacyTokens(ctx, time.Now())
			return err
		},
		"PutNCTSalt":    func(ctx context.Context) error { return s.PutNCTSalt(ctx, []byte("late")) },
		"DeleteNCTSalt": func(ctx context.Context) error { return s.DeleteNCTSalt(ctx) },
		"PutBufferedEvent": func(ctx context.Context) error {
			return s.PutBufferedEvent(ctx, [32]byte{9}, []byte("late"), time.Now())
		},
		"DoDecryptionTxn": func(ctx context.Context) error {
			return s.DoDecryptionTxn(ctx, func(context.Context) error { return nil })
		},
		"A decryption in one statement": func(ctx context.Context) error {
			return s.DoDecryptionTxn(ctx, func(ctx context.Context) error {
				return errors.Join(s.PutSession(ctx, "them:1", []byte("late")), s.PutBufferedEvent(ctx, [32]byte{8}, []byte("late"), time.Now()))
			})
		},
		"ClearBufferedEventPlaintext": func(ctx context.Context) error { return s.ClearBufferedEventPlaintext(ctx, [32]byte{1}) },
		"AddOutgoingEvent":            func(ctx context.Context) error { return s.AddOutgoingEvent(ctx, them, "LATE", "f", []byte("p")) },
		"DeleteOldOutgoingEvents":     func(ctx context.Context) error { return s.DeleteOldOutgoingEvents(ctx) },
		"PutManyLIDMappings": func(ctx context.Context) error {
			return device.LIDs.PutManyLIDMappings(ctx, []wastore.LIDMapping{{LID: lid, PN: them}})
		},
		"PutLIDMapping": func(ctx context.Context) error { return device.LIDs.PutLIDMapping(ctx, lid, them) },
		"PutDevice":     func(ctx context.Context) error { device.PushName = "late"; return device.Save(ctx) },
		"DeleteDevice":  func(ctx context.Context) error { return device.Container.DeleteDevice(ctx, device) },
		"BeginSend": func(ctx context.Context) error {
			_, err := storetest.Reserve(ctx, a, s, account.Send{Key: "late", MessageID: "M"})
			return err
		},
		// a read, but fenced too
		"StoredSend": func(ctx context.Context) error { _, _, err := a.Sends.StoredSend(ctx, "before"); return err },
		"PutRequest": func(ctx context.Context) error {
			return a.Sends.PutRequest(ctx, account.Send{Key: "late request", MessageID: "R"})
		},
		"PutResult": func(ctx context.Context) error { return a.Sends.PutResult(ctx, "before", "120363@g.us") },
		"PutIncoming": func(ctx context.Context) error {
			return a.Inbox.PutIncoming(ctx, account.Incoming{MessageID: "LATE", Payload: []byte("p")})
		},
		"PutForm": func(ctx context.Context) error { return a.NumberForms.PutForm(ctx, "54", "549") },
		"PutChatLimit": func(ctx context.Context) error {
			return a.Restrictions.PutChatLimit(ctx, account.ChatLock, time.Now())
		},
		"PutTimer": func(ctx context.Context) error {
			return a.Timers.PutTimer(ctx, them.String(), account.ChatTimer{Seconds: 86400, SetAt: time.Now()})
		},
		"PutQuestion": func(ctx context.Context) error {
			return a.Questions.PutQuestion(ctx, them.String(), account.Question{MessageID: "Q", AskedAt: time.Now()})
		},
		"EndQuestion": func(ctx context.Context) error {
			restoreErr := a.Questions.Restore([]byte(`[["` + them.String() + `", "Q", 1]]`)) // otherwise there is no question to end
			return errors.Join(restoreErr, a.Questions.EndQuestion(ctx, them.String()))
		},
		"A question": func(ctx context.Context) error {
			remarks := account.Annotations{Choices: &account.Choices{}}
			return a.Questions.RecordSend(ctx, &account.Send{EventName: account.EventSent, Chat: [2]string{"late"}, Annotations: remarks})
		},
		"MarkRead": func(ctx context.Context) error {
			return a.Chats.MarkRead(ctx, account.ReadMark{Chat: []string{them.String()}, Until: time.Now()})
		},
		"SetBotPause": func(ctx context.Context) error {
			return a.BotPauses.SetBotPause(ctx, []string{them.String()}, account.BotPause{End: time.Now()})
		},
		"SetRejected": func(ctx context.Context) error { return a.Chats.SetRejected(ctx, "LATE", true) },
		"MarkAllRead": a.Chats.MarkAllRead,
		"PutSubjects": func(ctx context.Context) error { return a.Chats.PutSubjects(ctx, map[string]string{"1@g.us": "late"}) },
		"MarkImportedUnread": func(ctx context.Context) error {
			return a.Chats.MarkImportedUnread(ctx, []string{them.String()}, time.Now(), 1)
		},
		"DeleteSentFile": func(ctx context.Context) error { return a.Files.DeleteSentFile(ctx, "LATE") },
		"PutFile": func(ctx context.Context) error {
			return a.Files.PutFile(ctx, account.FileRecord{MessageID: "LATE", Message: []byte("p")})
		},
		"PutChunk": func(ctx context.Context) error {
			return a.History.PutChunk(ctx, account.HistoryChunk{ID: "LATE", Priority: 1, Announcement: []byte("p")})
		},
		"MarkAddressBookTooLarge": a.History.MarkAddressBookTooLarge,
		"PutGap": func(ctx context.Context) error {
			return a.History.PutGap(ctx, account.Gap{State: account.GapRecovered})
		},
		"PutProgress": func(ctx context.Context) error {
			return a.History.PutProgress(ctx, account.HistoryImport{State: account.HistoryDone})
		},
		"PutNonce": func(ctx context.Context) error { return a.History.PutNonce(ctx, "late") },
		"PutPairs": func(ctx context.Context) error {
			return a.History.PutPairs(ctx, []wastore.LIDMapping{{LID: storetest.LID(901), PN: storetest.Phone(901)}})
		},
		"PutImported": func(ctx context.Context) error {
			return a.Inbox.PutImported(ctx, []account.Incoming{{MessageID: "OLD", Payload: []byte("p")}})
		},
		"MarkChunkDone": func(ctx context.Context) error {
			key, _, err := a.History.NextChunk(ctx, nil)
			return errors.Join(err, a.History.MarkChunkDone(ctx, key))
		},
		"ErasePerson": func(ctx context.Context) error {
			return a.Purge.ErasePerson(ctx, []string{them.String()}, func([]byte) {})
		},
		"PutOptOut": func(ctx context.Context) error {
			_, err := a.OptOuts.PutOptOut(ctx, []string{lid.String()}, account.OptOutByAPI)
			return err
		},
		"KeepAddresses": func(ctx context.Context) error {
			return a.OptOuts.KeepAddresses(ctx, []string{them.String(), lid.String()})
		},
		"ImportOptOuts": func(ctx context.Context) error {
			return storetest.ErrorOf(a.OptOuts.ImportOptOuts(ctx, []address.Chat{{"5491100000077@s.whatsapp.net"}}))
		},
		"PutWith": func(ctx context.Context) error {
			return a.Log.PutWith(ctx, account.EventOptedOut, func(context.Context) ([][]byte, error) { return [][]byte{[]byte("{}")}, nil })
		},
		"DeleteOptOut":  func(ctx context.Context) error { return a.OptOuts.DeleteOptOut(ctx, []string{them.String()}) },
		"PutNewChat":    func(ctx context.Context) error { return a.NewChats.PutNewChat(ctx, []string{lid.String()}, time.Now()) },
		"DeleteNewChat": func(ctx context.Context) error { return a.NewChats.DeleteNewChat(ctx, []string{them.String()}) },
		"PutStory": func(ctx context.Context) error {
			return a.Stories.PutStory(ctx, "late", []string{lid.String()}, time.Now())
		},
		"DiscardStory":     func(ctx context.Context) error { return a.Stories.DiscardStory(ctx, "discarded") },
		"MarkStoryDeleted": func(ctx context.Context) error { return a.Stories.MarkStoryDeleted(ctx, "deleted") },
		"MarkReported": func(ctx context.Context) error {
			return a.Outbox.MarkReported(ctx, []account.OutboxItem{{ID: seededItem, State: account.OutboxQueued}})
		},
		"Release":    func(ctx context.Context) error { return a.Outbox.Release(ctx, []string{"seeded@lid"}) },
		"EraseChats": func(ctx context.Context) error { return a.Outbox.EraseChats(ctx, []string{them.String()}) },
		"EndTurn": func(ctx context.Context) error {
			return a.Outbox.EndTurn(ctx, account.OutboxTurn{PacedUntil: time.Now()})
		},
		"Claiming an outbox item": func(ctx context.Context) error {
			_, err := storetest.Reserve(ctx, a, s,
				account.Send{Key: "late item", MessageID: "I", Annotations: account.Annotations{OutboxID: seededItem}})
			return err
		},
		"PutNames": func(ctx context.Context) error {
			return storetest.ErrorOf(a.History.PutNames(ctx, map[types.JID]string{them: "late"}))
		},
		"Put": func(ctx context.Context) error { return a.Log.Put(ctx, "late", time.Now(), []byte("{}")) },
		"Sending an event": func(ctx context.Context) error {
			_, err := storetest.Reserve(ctx, a, s, account.Send{Key: "late event", MessageID: "E", Event: "{}"})
			return err
		},
	}
}

// seededItem is the ID of a queued outbox item that seed stores.
const seededItem = "out_seeded"

// seedOutbox stores two held items with a file. One is seededItem, and the other is in the given chat.
func seedOutbox(t *testing.T, a *store.Account, chat string) {
	t.Helper()
	for _, statement := range []string{
		"INSERT INTO settings (cliente, settings) VALUES ($1, '{}') ON CONFLICT DO NOTHING",
		"INSERT INTO outbox_queues (cliente, due_at, version, paced_until, open_items) VALUES ($1, 1, 1, 0, 2)",
		`INSERT INTO outbox_items (cliente, id, key, body_hash, state, recipient, chat, tag, phone, api_key, created_at, send_at, expires_at,
			deadline, retry_at, held, report_at)
		SELECT $1::bigint, id, id, 'h', 'queued', chat, chat, '', '', '', 1, 1, 9e15, 9e15, 1, true, 1
		FROM (SELECT '` + seededItem + `' AS id, 'seeded@lid' AS chat UNION ALL SELECT 'out_other', '` + chat + `') AS items`,
		"INSERT INTO paused_batches (cliente, tag, paused_at) VALUES ($1, 'paused', 1)",
		"INSERT INTO outbox_files (cliente, sha256, size, content) VALUES ($1, 'f', 1, 'x')",
		"INSERT INTO outbox_item_files (cliente, item, sha256) SELECT cliente, id, 'f' FROM outbox_items WHERE cliente = $1",
	} {
		if _, err := a.Guard.DB.Exec(storetest.Context(t), statement, int64(a.Guard.Hold.Cliente())); err != nil {
			t.Fatal(err)
		}
	}
}

// seed stores data for each deleting write to delete.
func seed(t *testing.T, a *store.Account, device *wastore.Device) {
	t.Helper()
	s := storetest.Stores(device)
	ctx := storetest.Context(t)
	them := types.JID{User: "5491100000009", Server: types.DefaultUserServer}
	_, keysErr := s.GetOrGenPreKeys(ctx, 5)
	_, sendErr := storetest.Reserve(ctx, a, s, account.Send{Key: "before", MessageID: "B"})
	_, optOutErr := a.OptOuts.PutOptOut(ctx, []string{them.String()}, account.OptOutByAPI)
	seedOutbox(t, a, them.String())
	if err := errors.Join(keysErr, sendErr, optOutErr,
		a.NewChats.PutNewChat(ctx, []string{them.String()}, time.Now()),
		a.Stories.PutStory(ctx, "discarded", []string{"1@lid"}, time.Now()),
		a.Stories.PutStory(ctx, "deleted", []string{"1@lid"}, time.Now()),
		s.PutIdentity(ctx, "them:1", [32]byte{1}),
		s.PutManySessions(ctx, map[string][]byte{"them:1": []byte("one"), "5491100000009:0": []byte("two")}),
		a.Collections.FollowCollection(ctx, *device.ID, "seeded"),
		a.Collections.UpdateCollection(ctx, *device.ID, "seeded", storetest.CollectionWith(3, them.String())),
		storetest.StorePatch(ctx, s, "doomed", 3, nil, nil),
		storetest.StorePatch(ctx, s, "old", 3, nil, []wastore.AppStateMutationMAC{
			{IndexMAC: bytes.Repeat([]byte{1}, 32), ValueMAC: make([]byte, 32)}}),
		s.PutNCTSalt(ctx, []byte("salt")),
		s.PutBufferedEvent(ctx, [32]byte{1}, []byte("plain"), time.Now()),
		s.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: them, Token: []byte("t"), Timestamp: time.Unix(1, 0)}),
		a.Inbox.PutIncoming(ctx, account.Incoming{MessageID: "IN", JSON: []byte(`{"id":"IN","chat":"1@g.us"}`), Payload: []byte("p")}),
		a.History.PutChunk(ctx, account.HistoryChunk{ID: "HISTORY", Priority: 2, Announcement: []byte("p")}),
	); err != nil {
		t.Fatal(err)
	}
}

// TestRule11WritesOfAStaleOwnerChangeNothing checks invariant B for each write: a stale owner changes no stored row,
// and its hold has ended by the time the error returns.
func TestRule11WritesOfAStaleOwnerChangeNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		old, successor := pruneAlways(storetest.Open(t, url, "n1")), storetest.Open(t, url, "n2")
		a, device, _ := storetest.PairedAccount(t, old, 5, 10, "5491100000001")
		seed(t, a, device)
		if _, _, err := successor.Fences.Raise(storetest.Context(t), 5, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
			t.Fatal(err)
		}
		before := storetest.DumpTables(t, successor)
		for name := range accountWrites(a, device) {
			stale, hold := storetest.AcquireWithoutRaise(old, 5, 10)
			device, err := stale.Container.Device(storetest.Context(t))
			if err != nil {
				t.Fatal(err)
			}
			stale.Sends.MarkAcked("before", time.Now())
			stale.Log.RecordReceipt(account.Receipt{MessageIDs: []string{"LATE"}, Ack: account.AckRead, At: time.Now()})
			stale.Guard.Quiesce()
			err = accountWrites(stale, device)[name](context.Background())
			if name == "ClearBufferedEventPlaintext" && err == nil { // it is written later, so the test compares the rows
				old.Devices.Flush(storetest.Context(t))
				continue
			}
			if !errors.Is(err, ownership.ErrFenced) {
				t.Errorf("%s: %v", name, err)
			}
			if !errors.Is(context.Cause(hold.Context()), ownership.ErrFenced) {
				t.Errorf("%s: the hold did not end with ErrFenced", name)
			}
		}
		if after := storetest.DumpTables(t, successor); after != before {
			t.Errorf("rows changed:\n%s\nwere:\n%s", after, before)
		}
	})
}

func TestCurrentOwnerMayMakeEveryWrite(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		a, device, _ := storetest.PairedAccount(t, pruneAlways(s), 5, 10, "5491100000001")
		seed(t, a, device)
		all := accountWrites(a, device)
		for name, write := range all {
			if name == "DeleteDevice" {
				continue
			}
			if err := write(storetest.Context(t)); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		if err := all["DeleteDevice"](storetest.Context(t)); err != nil {
			t.Errorf("DeleteDevice: %v", err)
		}
	})
}

// readMethods lists the methods of whatsmeow's stores that change nothing.
var readMethods = map[string]bool{
	"IsTrustedIdentity": true, "GetSession": true, "HasSession": true, "GetManySessions": true, "GetPreKey": true,
	"UploadedPreKeyCount": true, "GetSenderKey": true, "GetAppStateSyncKey": true, "GetLatestAppStateSyncKeyID": true,
	"GetAllAppStateSyncKeys": true, "GetAppStateVersion": true, "GetAppStateMutationMAC": true, "GetContact": true,
	"GetAllContacts": true, "GetChatSettings": true, "GetMessageSecret": true, "GetPrivacyToken": true, "GetNCTSalt": true,
	"GetBufferedEvent": true, "GetOutgoingEvent": true, "GetPNForLID": true, "GetLIDForPN": true, "GetManyLIDsForPNs": true,
}

// TestEveryWriteIsListed checks that each method of whatsmeow's stores, including any that a new version adds, is in
// either readMethods or accountWrites.
func TestEveryWriteIsListed(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	listed := accountWrites(a, device)
	for _, iface := range []reflect.Type{
		reflect.TypeFor[wastore.AllSessionSpecificStores](), reflect.TypeFor[wastore.AllGlobalStores](),
		reflect.TypeFor[wastore.DeviceContainer](),
	} {
		for i := range iface.NumMethod() {
			name := iface.Method(i).Name
			if name == "DeleteOldBufferedHashes" { // it does nothing
				continue
			}
			if _, write := listed[name]; write == readMethods[name] {
				t.Errorf("%s is in both lists, or in neither", name)
			}
			if !readMethods[name] && strings.HasPrefix(name, "Get") && name != "GetOrGenPreKeys" {
				t.Errorf("%s is listed as a write, but is named like a read", name)
			}
		}
	}
}
