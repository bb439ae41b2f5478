package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waMmsRetry"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
)

// A phone re-uploads deleted files from a direct chat, from a group, and from its own account.
func TestPhonesReuploadFiles(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	plain := random(100_000)
	for _, to := range []string{ana, group} {
		id, err := ctl.Write(t.Context(), beto, phone.SendRequest{To: to, Type: "video", File: &phone.Attachment{Data: plain}})
		if err != nil {
			t.Fatal(err)
		}
		got := await(c, func(m *events.Message) bool { return m.Info.ID == id && m.Message.GetVideoMessage() != nil })
		awaitInbox(t, e, ana, id, func(m phone.Message) bool { return m.File != nil })
		file := got.Message.GetVideoMessage()
		if n, err := ctl.DropMedia(t.Context(), file.GetDirectPath()); err != nil || n != 1 {
			t.Fatal(n, err)
		}
		if _, err := c.Download(t.Context(), file); !errors.Is(err, whatsmeow.ErrMediaDownloadFailedWith410) {
			t.Fatal(err)
		}
		resp, err := requestReupload(t, c, &got.Info, file.MediaKey)
		if err != nil || resp.GetResult() != waMmsRetry.MediaRetryNotification_SUCCESS || resp.GetDirectPath() == file.GetDirectPath() {
			t.Fatalf("%v, %v", resp, err)
		}
		file.DirectPath = resp.DirectPath
		checkDownload(t, c, file, plain)
	}

	own := document(t, c, plain)
	id := sendMessage(t, c, userJID(beto), withUpload(own, whatsmeow.UploadResponse{}))
	awaitSentCopy(t, e, ana, id, func(s phone.SentCopy) bool { return s.File != nil && s.File.Problem == "" })
	e.Media.Drop("")
	from := types.MessageSource{Chat: userJID(beto), IsFromMe: true}
	resp, err := requestReupload(t, c, &types.MessageInfo{ID: id, MessageSource: from}, own.MediaKey)
	if err != nil {
		t.Fatal(err)
	}
	own.DirectPath = resp.DirectPath
	checkDownload(t, c, own, plain)
}

// requestReupload sends a re-upload request and returns the phone's response.
func requestReupload(t *testing.T, c *client, info *types.MessageInfo, key []byte) (*waMmsRetry.MediaRetryNotification, error) {
	t.Helper()
	c.clearEvents()
	if err := c.SendMediaRetryReceipt(t.Context(), info, key); err != nil {
		t.Fatal(err)
	}
	return whatsmeow.DecryptMediaRetryNotification(await(c, func(r *events.MediaRetry) bool { return r.MessageID == info.ID }), key)
}

// A phone may be off, lack the file, or respond with both an error and a path.
func TestReuploadFailures(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c := pair(t, e, ana)
	id, err := e.Write(beto, phone.SendRequest{To: ana, Type: "document", File: &phone.Attachment{Data: random(10), Filename: "a"}})
	if err != nil {
		t.Fatal(err)
	}
	got := await(c, func(m *events.Message) bool { return m.Info.ID == id })
	awaitInbox(t, e, ana, id, func(m phone.Message) bool { return m.File != nil })
	key := got.Message.GetDocumentMessage().GetMediaKey()
	setPolicy := func(r phone.ReuploadPolicy) {
		t.Helper()
		if err := ctl.SetReuploadPolicy(t.Context(), ana, r); err != nil {
			t.Fatal(err)
		}
	}
	setPolicy(phone.ReuploadPolicy{Code: 2})
	if _, err := requestReupload(t, c, &got.Info, key); !errors.Is(err, whatsmeow.ErrMediaNotAvailableOnPhone) {
		t.Errorf("code 2: %v", err)
	}
	setPolicy(phone.ReuploadPolicy{Code: 3})
	if _, err := requestReupload(t, c, &got.Info, key); !errors.Is(err, whatsmeow.ErrUnknownMediaRetryError) {
		t.Errorf("code 3: %v", err)
	}
	setPolicy(phone.ReuploadPolicy{ErrorWithPath: true})
	if resp, err := requestReupload(t, c, &got.Info, key); err != nil || resp.GetResult() != waMmsRetry.MediaRetryNotification_GENERAL_ERROR ||
		resp.GetDirectPath() == "" {
		t.Errorf("an error with a path: %v, %v", resp, err)
	}
	setPolicy(phone.ReuploadPolicy{})
	if _, err := requestReupload(t, c, &got.Info, random(32)); !errors.Is(err, whatsmeow.ErrUnknownMediaRetryError) {
		t.Errorf("with another file's key: %v", err)
	}

	setPolicy(phone.ReuploadPolicy{Available: proto.Bool(false)})
	c.clearEvents()
	if err := c.SendMediaRetryReceipt(t.Context(), &got.Info, key); err != nil {
		t.Fatal(err)
	}
	awaitKind(t, e, referee.KindReceipt, id)
	if _, err := e.Inbox(ana); err != nil { // waits until the phone has processed the request
		t.Fatal(err)
	}
	c.mu.Lock()
	early := slices.ContainsFunc(c.seen, func(event any) bool { _, ok := event.(*events.MediaRetry); return ok })
	c.mu.Unlock()
	if early {
		t.Error("an unavailable phone responded")
	}
	setPolicy(phone.ReuploadPolicy{Available: proto.Bool(true)})
	await[*events.MediaRetry](c, nil)
}
