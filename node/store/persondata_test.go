package store_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/store"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// evasData reads all pages of account 5's data about Eva, and returns the records' JSON by source.
func evasData(t *testing.T, s *store.Store, limit int) map[string][]string {
	t.Helper()
	data := make(map[string][]string)
	for cursor := ""; ; {
		page, next, err := s.Eraser.PersonData(storetest.Context(t), 5, evaByPhone, cursor, limit)
		if err != nil || len(page) > limit || next != "" && next == cursor {
			t.Fatalf("got %d records, the cursor %q and %v", len(page), next, err)
		}
		for _, raw := range page {
			var r struct{ Source string }
			storetest.Must(t, json.Unmarshal(raw, &r))
			data[r.Source] = append(data[r.Source], string(raw))
		}
		if cursor = next; next == "" {
			return data
		}
	}
}

// erasedButNotShown has the number of rows that the erasure of Eva deletes or changes, but that her data omits. -1 means all.
var erasedButNotShown = map[string]int{
	"events":                 2, // Leo's reply and the group's roster
	"whatsmeow_retry_buffer": 1, // a message to Leo with her number
	"known_numbers":          1, // the mark of the pair, under account 0

	// These repeat or count what other tables have.
	"messages": -1, "chats": -1, "missed_calls": -1, "search_terms": -1, "webhook_deliveries": -1, "whatsmeow_lid_map": -1,
	"outbox_queues": -1, "outbox_item_files": -1,

	"outbox_files": -1, // the contents of files
}

func TestPersonDataIsWhatAnErasureDeletes(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		ctx := storetest.Context(t)
		const otherForm = "541155550001@s.whatsapp.net"
		storetest.Exec(t, s, "INSERT INTO questions (cliente, chat, message, asked_at) VALUES (5, $1, 'Q', 1)", otherForm)
		storetest.Must(t, a.Log.Put(ctx, account.EventNeedsPerson, time.Now(), []byte(`{"chat":"`+otherForm+`"}`)))

		data := evasData(t, s, 500)
		if paged := evasData(t, s, 1); fmt.Sprint(paged) != fmt.Sprint(data) {
			t.Errorf("pages of one record have\n%v, want\n%v", paged, data)
		}

		before := strings.Split(storetest.DumpTables(t, s), "\n")
		storetest.Must(t, a.Purge.ErasePerson(ctx, evaByPhone, func([]byte) {}))
		after := strings.Split(storetest.DumpTables(t, s), "\n")
		erased := make(map[string]int)
		for _, row := range before {
			if table, _, _ := strings.Cut(row, " "); !slices.Contains(after, row) {
				erased[table]++
			}
		}

		for _, table := range schema.Tables {
			omitted := erasedButNotShown[table.Name]
			if want := erased[table.Name] - omitted; omitted >= 0 && len(data[table.Name]) != want {
				t.Errorf("the data has %d rows of %s, but the erasure affects %d", len(data[table.Name]), table.Name, want)
			}
		}
		if left := evasData(t, s, 500); len(left) > 0 {
			t.Errorf("after the erasure, the data is %v", left)
		}
	})
}

func TestPersonDataHasNoSecretsAndNothingOfOthers(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		eva := storetest.Eva
		leo := storetest.Leo
		putMessage(t, a, "REPLY", eva, storetest.GroupJID, &waE2E.Message{Conversation: new("her reply")}, map[string]any{
			"reply_to": map[string]any{"id": "LEO1", "sender": leo.PN, "text": "his words"}, "product": map[string]any{"title": "his product"},
		})
		putMessage(t, a, "REACTION", leo, storetest.GroupJID, &waE2E.Message{}, map[string]any{
			"refers_to": map[string]any{"id": "REPLY", "sender": eva.PN},
		})
		added := fmt.Appendf(nil, `{"action":"promote","by":{"phone":%q},"participants":[{"phone":%q}]}`, leo.PN.User, eva.PN.User)
		storetest.Must(t, a.Log.Put(storetest.Context(t), "group.participants", time.Now(), added))

		file, err1 := proto.Marshal(&waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{FileName: new("cv.pdf"), DirectPath: new("/hidden")}})
		name, err2 := proto.Marshal(&waSyncAction.SyncActionValue{ContactAction: &waSyncAction.ContactAction{FullName: new("Eva Saved")}})
		storetest.Must(t, errors.Join(err1, err2))
		storetest.Exec(t, s, "UPDATE files SET message = $1", file)
		storetest.Exec(t, s, "UPDATE collection_values SET data = $1", name)

		data := fmt.Sprint(evasData(t, s, 500))
		for _, want := range []string{storetest.EvasSecret, "her reply", "promote", "cv.pdf", "Eva Saved", "name of " + eva.PN.User, "caption"} {
			if !strings.Contains(data, want) {
				t.Errorf("the data lacks %q", want)
			}
		}
		for _, hidden := range []string{
			leo.PN.User, leo.LID.User, "his words", "his product", "REACTION", "call @",
			"/hidden", "source_id", "api_key", "plaintext", "index_mac", `"key":"key"`, base64.StdEncoding.EncodeToString([]byte("key")),
		} {
			if strings.Contains(data, hidden) {
				t.Errorf("the data has %q", hidden)
			}
		}
		if page, _, err := s.Eraser.PersonData(storetest.Context(t), 6, evaByPhone, "", 500); len(page) > 0 || err != nil {
			t.Errorf("another account has %s, %v", page, err)
		}
	})
}

func TestPersonDataRejectsBadCursorsAndTheOwnNumber(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, _ *store.Account) {
		ctx := storetest.Context(t)
		for _, cursor := range []string{"x", `{"table":"api_keys"}`, `{"table":"files","key":[""]}`, `{"table":"timers","key":["AA=="]}`} {
			_, _, err := s.Eraser.PersonData(ctx, 5, evaByPhone, base64.RawURLEncoding.EncodeToString([]byte(cursor)), 1)
			if code, _ := codes.Of(err); code != codes.InvalidRequest {
				t.Errorf("%s: got %v", cursor, err)
			}
		}
		if _, _, err := s.Eraser.PersonData(ctx, 5, address.Of(address.Phone(firstNumber)), "", 1); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("the own number: got %v", err)
		}
	})
}
