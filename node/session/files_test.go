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
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/session/internal/media"
)

func picture(t *testing.T) []byte {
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

// A phone opens a file of each type, and finds nothing wrong with it.
func TestFilesOfEachType(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for kind, data := range map[string][]byte{
		"image": picture(t), "document": []byte("%PDF-1.4 hola"), "sticker": samples.WebP(512, 512, false, 20_000), "voice": samples.OggOpus(100, 312),
		"audio": samples.OggOpus(100, 312), "video": samples.MP4(640, 360, 3000),
	} {
		caption := ""
		if kind == "image" || kind == "document" {
			caption = "look"
		}
		id := w.kind(s, kind, account.Message{To: friend, Text: caption, File: fileOf(kind, data)})
		got, sum := w.shown(friend, id), sha256.Sum256(data)
		if got.Type != kind || got.Caption != caption || got.File == nil || got.File.Problem != "" || got.Problem != "" || got.File.SHA256 != hex.EncodeToString(sum[:]) {
			t.Errorf("%s: %+v, %+v", kind, got, got.File)
		}
	}
}

// A file is fetched from its URL once, also if its caller repeats the request.
func TestFilesByURL(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	fetched := 0
	from := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
	defer from.Close()
	file := account.Message{To: friend, File: &account.File{Type: "document", URL: from.URL + "/report.pdf?key=my secret"}}
	id := w.kind(s, "report", file)
	if got := w.shown(friend, id); got.File == nil || got.File.Filename != "report.pdf" || got.File.Problem != "" {
		t.Errorf("%+v", got.File)
	}
	if again := w.kind(s, "report", file); again != id || fetched != 1 {
		t.Errorf("%s, then %s; fetched %d times", id, again, fetched)
	}
	w.engine.media.Fetcher.Stall = time.Second
	for name, c := range map[string]struct {
		file account.File
		want error
	}{
		"stuck":        {account.File{Type: "document", URL: from.URL + "/stuck?key=secret"}, account.ErrFetchFailed},
		"not there":    {account.File{Type: "image", URL: from.URL + "/x?key=secret"}, account.ErrFetchFailed},
		"nobody there": {account.File{Type: "image", URL: "http://127.0.0.1:1/x?key=secret"}, account.ErrFetchFailed},
		"another type": {*fileOf("voice", picture(t)), account.ErrFileUnsupported},
	} {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: name, File: &c.file})
		if !errors.Is(err, c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", name, err)
		}
	}
	w.engine.media.Fetcher = media.NewFetcher(netguard.New(false))
	before := fetched
	for _, url := range []string{file.File.URL, "http://no..name/report.pdf"} { // one answer: it doesn't tell which names exist here
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: url, File: &account.File{Type: "document", URL: url}})
		if !errors.Is(err, account.ErrFetchFailed) || !strings.HasSuffix(err.Error(), ": "+netguard.ErrPrivate.Error()) || fetched != before {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// A file reaches WhatsApp though a media host is dead, or the right to upload has ended early. If no host takes it, nothing is sent.
func TestUploadsAndDeadHosts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	send := func(key string) error {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: key, File: fileOf("document", []byte("%PDF-1.4 "+key))})
		return err
	}
	if err := send("first"); err != nil {
		t.Fatal(err)
	}
	w.emu.Media.Expire()
	if err := send("after the end of the authorisation"); err != nil {
		t.Error(err)
	}
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Status: 503, Count: 1}); err != nil {
		t.Fatal(err)
	}
	if err := send("at the second host"); err != nil {
		t.Error(err)
	}
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Status: 503}); err != nil {
		t.Fatal(err)
	}
	if err := send("nowhere"); !errors.Is(err, account.ErrUploadFailed) || !strings.Contains(err.Error(), "503") {
		t.Errorf("all hosts are dead: %v", err)
	}
	if inbox := w.inbox(friend); len(inbox) != 3 {
		t.Errorf("%d messages arrived, want 3", len(inbox))
	}
}
