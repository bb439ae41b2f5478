package store

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
)

// TestFilesByMediaID checks that a received file is found by its event, and an upload by the ID that was made for it, until it is deleted.
func TestFilesByMediaID(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, _, _ := listening(t, s, 5, 10)
		in := incoming("3EB0IN", ana, "", account.EventMessage)
		in.JSON = []byte(`{"id":"3EB0IN","from":"` + ana + `","chat":"` + ana + `","media":{"size":1}}`)
		text := incoming("3EB0TEXT", ana, "", account.EventMessage)
		text.JSON = []byte(`{"id":"3EB0TEXT","from":"` + ana + `","chat":"` + ana + `","media":null}`)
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
		for number, want := range map[int64]account.FileOf{1: {MessageID: "3EB0IN", Sender: ana, Chat: ana}, 2: {}, 9: {}} {
			got, err := a.Files.FileOf(ctx, cloudapi.MediaID{Cliente: 5, Number: number})
			if got != want || errors.Is(err, account.ErrNoFile) != (want == account.FileOf{}) {
				t.Errorf("of event %d: %+v, %v", number, got, err)
			}
		}
		of, err := s.Events.FileOf(ctx, upload)
		if f, ok, fileErr := s.Events.File(ctx, 5, of.MessageID, "", ""); err != nil || fileErr != nil || !ok || string(f.Message) != "m" {
			t.Errorf("%+v, %v, %v, %v", f, ok, err, fileErr)
		}
		if err := s.Events.DropUpload(ctx, upload); err != nil {
			t.Fatal(err)
		}
		if _, ok, err := a.Files.File(ctx, of.MessageID); ok || err != nil {
			t.Errorf("a deleted upload is there: %v", err)
		}
	})
}
