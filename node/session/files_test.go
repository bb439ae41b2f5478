package session

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/session/internal/media"
)

func grayPNG(t *testing.T) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, 300, 200))); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func fileOf(kind string, data []byte) *account.File {
	return &account.File{Type: kind, Content: bytes.NewReader(data), Size: int64(len(data)), SHA256: sha256.Sum256(data)}
}

func TestSendFileOfEachType(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for kind, data := range map[string][]byte{
		"image": grayPNG(t), "document": []byte("%PDF-1.4 hola"), "sticker": samples.WebP(512, 512, false, 20_000),
		"voice": samples.OggOpus(100, 312), "audio": samples.OggOpus(100, 312), "video": samples.MP4(640, 360, 3000),
	} {
		caption := ""
		if kind == "image" || kind == "document" {
			caption = "look"
		}
		id := fx.mustSend(s, kind, account.Message{To: friend, Text: caption, File: fileOf(kind, data)})
		got, sum := fx.waitShown(friend, id), sha256.Sum256(data)
		if got.Type != kind || got.Caption != caption || got.File == nil || got.File.Problem != "" || got.Problem != "" ||
			got.File.SHA256 != hex.EncodeToString(sum[:]) {
			t.Errorf("%s: %+v, %+v", kind, got, got.File)
		}
	}
}

// A file is fetched from its URL once, even if the caller repeats the request.
func TestSendFileByURL(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fetched := 0
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fetched++; r.URL.Path == "/stuck" {
			w.Header().Set("Content-Length", "10")
			_, _ = w.Write([]byte("%PDF"))
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
			return
		} else if r.URL.Path != "/report.pdf" {
			http.NotFound(w, r)
			return
		}
		_, _ = w.Write([]byte("%PDF-1.4 hola"))
	}))
	defer origin.Close()
	file := account.Message{To: friend, File: &account.File{Type: "document", URL: origin.URL + "/report.pdf?key=my secret"}}
	id := fx.mustSend(s, "report", file)
	if got := fx.waitShown(friend, id); got.File == nil || got.File.Filename != "report.pdf" || got.File.Problem != "" {
		t.Errorf("%+v", got.File)
	}
	if again := fx.mustSend(s, "report", file); again != id || fetched != 1 {
		t.Errorf("got IDs %s and %s after %d fetches, want one ID and one fetch", id, again, fetched)
	}
	fx.engine.media.Fetcher.Stall = time.Second
	for name, c := range map[string]struct {
		file account.File
		want error
	}{
		"stuck":              {account.File{Type: "document", URL: origin.URL + "/stuck?key=secret"}, account.ErrFetchFailed},
		"not found":          {account.File{Type: "image", URL: origin.URL + "/x?key=secret"}, account.ErrFetchFailed},
		"connection refused": {account.File{Type: "image", URL: "http://127.0.0.1:1/x?key=secret"}, account.ErrFetchFailed},
		"wrong type":         {*fileOf("voice", grayPNG(t)), account.ErrFileUnsupported},
	} {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: name, File: &c.file})
		if !errors.Is(err, c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", name, err)
		}
	}
	fx.engine.media.Fetcher = media.NewFetcher(netguard.New(false))
	before := fetched
	// the same error, so that it doesn't reveal which host names exist
	for _, url := range []string{file.File.URL, "http://no..name/report.pdf"} {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: url, File: &account.File{Type: "document", URL: url}})
		if !errors.Is(err, account.ErrFetchFailed) || !strings.HasSuffix(err.Error(), ": "+netguard.ErrPrivate.Error()) || fetched != before {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// An upload succeeds although one media host is down or the upload token has expired early. If all hosts fail, nothing
// is sent.
func TestUploadFailsOverBetweenHosts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	send := func(key string) error {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: key, File: fileOf("document", []byte("%PDF-1.4 "+key))})
		return err
	}
	if err := send("first"); err != nil {
		t.Fatal(err)
	}
	fx.emu.Media.Expire()
	if err := send("after the token expired"); err != nil {
		t.Error(err)
	}
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Status: 503, Count: 1}); err != nil {
		t.Fatal(err)
	}
	if err := send("at the second host"); err != nil {
		t.Error(err)
	}
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Status: 503}); err != nil {
		t.Fatal(err)
	}
	if err := send("nowhere"); !errors.Is(err, account.ErrUploadFailed) || !strings.Contains(err.Error(), "503") {
		t.Errorf("all hosts are down: got %v, want ErrUploadFailed with 503", err)
	}
	if inbox := fx.inbox(friend); len(inbox) != 3 {
		t.Errorf("%d messages arrived, want 3", len(inbox))
	}
}

// A file record outlives its event, so it must not have the message's text.
func TestFileRecordHasNoCaption(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	const caption = "my diagnosis"
	document := &phone.Attachment{Data: []byte("x")}

	for _, id := range []string{
		fx.mustSend(s, "file", account.Message{To: friend, Text: caption, File: fileOf("document", []byte("%PDF-1.4 hola"))}),
		fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Type: "document", Caption: caption, File: document}),
	} {
		if record, ok, err := acct.File(t.Context(), id); !ok || bytes.Contains(record.Message, []byte(caption)) {
			t.Errorf("got the record %q, %v", record.Message, err)
		}
	}
}
