package integration_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/store"
	devicestore "session-manager/node/store/device"
	"session-manager/node/store/storetest"
)

// TestOldTextsArePruned checks that the text that is kept for retry receipts is deleted when it is old, and that its
// send stays.
func TestOldTextsArePruned(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		b, other, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000002")
		for i := range 4 {
			for owner, stores := range map[*store.Account]*storetest.AllStores{a: storetest.Stores(device), b: storetest.Stores(other)} {
				if _, err := storetest.Reserve(ctx, owner, stores, account.Send{Key: fmt.Sprint("k", i), MessageID: fmt.Sprint("M", i)}); err != nil {
					t.Fatal(err)
				}
			}
		}
		old := time.Now().Add(-24*time.Hour - time.Minute).UnixMilli()
		if _, err := s.DB.Exec(ctx, "UPDATE whatsmeow_retry_buffer SET timestamp = $1 WHERE message_id <> 'M3'", old); err != nil {
			t.Fatal(err)
		}
		for i, want := range []int64{4, 2, 0} {
			if n, _, err := s.Pruner.PruneTexts(ctx, new(""), 24*time.Hour, 4); n != want || err != nil {
				t.Errorf("call %d: pruned %d, %v; want %d", i, n, err, want)
			}
		}
		if left := storetest.Column(t, s, "SELECT message_id FROM whatsmeow_retry_buffer"); !slices.Equal(left, []string{"M3", "M3"}) {
			t.Errorf("left %q", left)
		}
		if sends := storetest.Column(t, s, "SELECT count(*) FROM sends"); sends[0] != "8" {
			t.Errorf("got %s sends, want 8", sends[0])
		}
	})
}

// TestTextsAreBounded checks that the texts of one account stay within their limit, whatever their size. The newest
// stay, and so do those of other accounts.
func TestTextsAreBounded(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000002")
		chat := types.NewJID("5491100000009", types.DefaultUserServer)
		if err := other.EventBuffer.AddOutgoingEvent(ctx, chat, "other", "wa", []byte("text")); err != nil {
			t.Fatal(err)
		}
		const long = 60
		text := make([]byte, 1<<20)
		for i := range long { // the oldest
			if _, err := s.DB.Exec(ctx, `INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
				VALUES ($1, 'c', $2, 'wa', $3, $4)`, device.ID.String(), fmt.Sprint("long", i), text, i); err != nil {
				t.Fatal(err)
			}
		}
		if err := device.EventBuffer.(interface{ TrimTexts(context.Context) error }).TrimTexts(ctx); err != nil {
			t.Fatal(err)
		}
		if n := storetest.Column(t, s, "SELECT count(*) FROM whatsmeow_retry_buffer")[0]; n != fmt.Sprint(long+1) {
			t.Errorf("%s texts are left, want all %d, because they fit", n, long+1)
		}
		const short = 3 * devicestore.TextPageSize / 2 // 4 KB each
		if _, err := s.DB.Exec(ctx, `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $2)
			INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
			SELECT $1, 'c', 'short' || i, 'wa', $3, 1000 + i FROM n`, device.ID.String(), short, text[:4<<10]); err != nil {
			t.Fatal(err)
		}
		for i := range devicestore.TrimThreshold>>20 + 1 { // the last one triggers a trim
			if err := device.EventBuffer.AddOutgoingEvent(ctx, chat, fmt.Sprint("new", i), "f", text); err != nil {
				t.Fatal(err)
			}
		}
		a.Guard.Quiesce()
		size := 0
		for _, n := range storetest.Column(t, s, "SELECT LENGTH(plaintext) + 200 FROM whatsmeow_retry_buffer WHERE message_id <> 'other'") {
			one, err := strconv.Atoi(n)
			if err != nil {
				t.Fatal(err)
			}
			size += one
		}
		if size > devicestore.MaxTextBytes+1<<20 || size < devicestore.MaxTextBytes-2<<20 {
			t.Errorf("%d bytes are left", size)
		}
		left := storetest.Column(t, s, "SELECT message_id FROM whatsmeow_retry_buffer")
		for _, kept := range []string{"other", "new0", "short1", "long59"} {
			if !slices.Contains(left, kept) {
				t.Errorf("%s is gone", kept)
			}
		}
	})
}

// TestTextsAreKeptWithoutThumbnails checks that a message is kept without its thumbnails, wherever they are, and with
// everything that a recipient needs to open it.
func TestTextsAreKeptWithoutThumbnails(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		chat, thumbnail := types.NewJID("5491100000009", types.DefaultUserServer), make([]byte, 8<<10)
		message := func(thumbnail []byte) *waE2E.Message {
			quoted := &waE2E.Message{VideoMessage: &waE2E.VideoMessage{DirectPath: proto.String("/quoted"), JPEGThumbnail: thumbnail}}
			picture := &waE2E.ImageMessage{Caption: proto.String("look"), MediaKey: []byte("key"), DirectPath: proto.String("/path"),
				ThumbnailSHA256: []byte("of a file"), JPEGThumbnail: thumbnail, ContextInfo: &waE2E.ContextInfo{QuotedMessage: quoted}}
			return &waE2E.Message{ViewOnceMessage: &waE2E.FutureProofMessage{Message: &waE2E.Message{ImageMessage: picture}}}
		}
		text, err := proto.Marshal(message(thumbnail))
		if err != nil {
			t.Fatal(err)
		}
		if err := device.EventBuffer.AddOutgoingEvent(ctx, chat, "M", "wa", text); err != nil {
			t.Fatal(err)
		}
		_, kept, err := device.EventBuffer.GetOutgoingEvent(ctx, chat, types.EmptyJID, "M")
		var got waE2E.Message
		if err := cmp.Or(err, proto.Unmarshal(kept, &got)); err != nil || !proto.Equal(&got, message(nil)) {
			t.Errorf("got %v, %v", &got, err)
		}
	})
}
