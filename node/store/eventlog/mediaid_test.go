package eventlog_test

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/store/storetest"
)

// TestFilesByMediaID checks that a media ID resolves to the file of a received event, or to an upload until that is
// deleted.
func TestFilesByMediaID(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		in := storetest.Incoming("3EB0IN", storetest.Ana, "", account.EventMessage)
		in.JSON = []byte(`{"id":"3EB0IN","from":"` + storetest.Ana + `","chat":"` + storetest.Ana + `","media":{"size":1}}`)
		text := storetest.Incoming("3EB0TEXT", storetest.Ana, "", account.EventMessage)
		text.JSON = []byte(`{"id":"3EB0TEXT","from":"` + storetest.Ana + `","chat":"` + storetest.Ana + `","media":null}`)
		upload := cloudapi.NewUpload(5)
		for _, err := range []error{
			a.Inbox.PutIncoming(ctx, in), a.Inbox.PutIncoming(ctx, text),
			a.Files.PutFile(ctx, account.FileRecord{
				MessageID: upload.String(), Sender: "5491100000001@s.whatsapp.net", Mine: true, At: time.Now(), Message: []byte("m"),
			}),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for number, want := range map[int64]account.FileRef{1: {MessageID: "3EB0IN", Sender: storetest.Ana, Chat: storetest.Ana}, 2: {}, 9: {}} {
			got, err := a.Files.ResolveMediaID(ctx, cloudapi.MediaID{Cliente: 5, Number: number})
			if got != want || errors.Is(err, account.ErrNoFile) != (want == account.FileRef{}) {
				t.Errorf("event %d: got %+v, %v", number, got, err)
			}
		}
		ref, err := s.Events.ResolveMediaID(ctx, upload)
		if f, ok, fileErr := s.Events.File(ctx, 5, ref.MessageID, "", ""); err != nil || fileErr != nil || !ok || string(f.Message) != "m" {
			t.Errorf("got %+v, %v, %v, %v", f, ok, err, fileErr)
		}
		if err := s.Events.DeleteUpload(ctx, upload); err != nil {
			t.Fatal(err)
		}
		if _, ok, err := a.Files.File(ctx, ref.MessageID); ok || err != nil {
			t.Errorf("the deleted upload is still found: %v", err)
		}
	})
}
