package router

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/cloudapi"
	"session-manager/node/ownership"
)

// fakeFiles serves files of ten digits. The message ID selects an error.
type fakeFiles struct {
	mu         sync.Mutex // guards the fields below
	mimetype   string
	reuploaded bool // the phone has uploaded the missing file again
}

func (f *fakeFiles) File(_ context.Context, _ ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case of.MessageID == "NONE" || of.Chat == "5491100000009@s.whatsapp.net":
		return nil, account.ErrNoFile
	case of.MessageID == "FULL":
		return nil, account.ErrMediaBusy
	case of.MessageID == "GONE" && !f.reuploaded:
		return nil, &account.GoneError{Command: account.Reupload{MessageID: of.MessageID, Path: "/v/1"}}
	}
	return &account.ReceivedFile{ReaderAt: strings.NewReader("0123456789"), Size: 10, SHA256: "ab", Mimetype: f.mimetype,
		Filename: "a\r\n\"b.html"}, nil
}

func (f *fakeFiles) Thumbnail(context.Context, ownership.Cliente, account.FileRef) (*account.ReceivedFile, error) {
	return &account.ReceivedFile{ReaderAt: strings.NewReader("small"), Size: 5, SHA256: "cd", Mimetype: "image/jpeg"}, nil
}

func (f *fakeFiles) FileOf(_ context.Context, id cloudapi.MediaID) (account.FileRef, error) {
	return account.FileRef{MessageID: map[int64]string{1: "A", 2: "NONE", 3: "GONE"}[id.Number]}, nil
}

func (f *fakeFiles) Describe(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	return f.File(ctx, c, of)
}

func (f *fakeFiles) Drop(ctx context.Context, id cloudapi.MediaID) error {
	of, _ := f.FileOf(ctx, id)
	_, err := f.File(ctx, id.Cliente, of)
	return err
}

func (f *fakeFiles) serve(c *Config) {
	c.Files = f
	c.Chat = func(text string) (address.Chat, error) {
		if text == "x" {
			return nil, account.ErrInvalidRecipient
		}
		return []string{text + "@s.whatsapp.net", "54" + text[3:] + "@s.whatsapp.net"}, nil
	}
}

func TestMediaIsServedWholeOrByRange(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), (&fakeFiles{mimetype: "text/html"}).serve)
	for _, row := range []struct {
		method, path, header string
		code                 int
		body, length         string
	}{
		{"GET", "A/media", "X: y", 200, "0123456789", "10"},
		{"HEAD", "A/media", "X: y", 200, "", "10"},
		{"GET", "A/media", "Range: bytes=2-4", 206, "234", "3"},
		{"GET", "A/media", "Range: bytes=-3", 206, "789", "3"},
		{"GET", "A/media", "Range: bytes=20-", 416, `"code":"INVALID_REQUEST"`, ""},
		{"GET", "A/media", "Range: bytes=2-4\nIf-Range: \"ab\"", 206, "234", "3"},
		{"GET", "A/media", "Range: bytes=2-4\nIf-Range: \"cd\"", 200, "0123456789", "10"},
		{"GET", "A/media", "Range: bytes=2-4,6-7", 200, "0123456789", "10"},
		{"GET", "A/media", `If-None-Match: "ab"`, 304, "", ""},
		{"GET", "A/media?thumbnail=1", "X: y", 200, "small", "5"},
		{"GET", "A/media?thumbnail=yes", "X: y", 400, "INVALID_REQUEST", ""},
		{"GET", "A/media?chat=5491100000002", "X: y", 200, "0123456789", "10"},
		{"GET", "A/media?chat=5491100000009", "X: y", 200, "0123456789", "10"}, // found by its other national form
		{"GET", "A/media?chat=x", "X: y", 400, "INVALID_RECIPIENT", ""},
		{"GET", "FULL/media", "X: y", 503, "MEDIA_BUSY", ""},
		{"GET", "NONE/media", "X: y", 404, "MEDIA_UNKNOWN", ""},
	} {
		got := fetch(t, row.method, "http://"+r.public+"/messages/"+row.path, "", append(strings.Split(row.header, "\n"), cliente)...)
		if got.code != row.code || !strings.Contains(got.body, row.body) || len(row.length) > 0 &&
			got.header.Get("Content-Length") != row.length {
			t.Errorf("%s %s, %s: %d %q %v", row.method, row.path, row.header, got.code, got.body, got.header)
		}
	}
	if got := fetch(t, "GET", "http://"+r.public+"/messages/A/media", "", cliente,
		"Range: bytes=2-4"); got.header.Get("Content-Range") != "bytes 2-4/10" {
		t.Errorf("%v", got.header)
	}
}

// Browsers display only safe types inline, whatever type the sender declares.
func TestOnlySafeMediaIsInline(t *testing.T) {
	t.Parallel()
	for mimetype, want := range map[string][2]string{
		"image/jpeg":              {"image/jpeg", "inline"},
		"audio/ogg; codecs=opus":  {"audio/ogg; codecs=opus", "inline"},
		"image/svg+xml":           {"image/svg+xml", "attachment"},
		"text/html":               {"text/html", "attachment"},
		"text/html\r\nX: y":       {"application/octet-stream", "attachment"},
		"":                        {"application/octet-stream", "attachment"},
		"image/jpeg, text/html":   {"application/octet-stream", "attachment"},
		"IMAGE/SVG+XML; x=\"\r\"": {"application/octet-stream", "attachment"},
	} {
		r := start(t, newFixture(), (&fakeFiles{mimetype: mimetype}).serve)
		for query, use := range map[string]string{"": want[1], "?download=1": "attachment"} {
			got := fetch(t, "GET", "http://"+r.public+"/messages/A/media"+query, "", cliente).header
			disposition := got.Get("Content-Disposition")
			if got.Get("Content-Type") != want[0] || got.Get("X-Content-Type-Options") != "nosniff" || got.Get("X") != "" ||
				disposition != use && !strings.HasPrefix(disposition, use+";") {
				t.Errorf("%q%s: %v", mimetype, query, got)
			}
		}
	}
}

// If WhatsApp has deleted a file, the owner asks the phone to upload it, and the node that received the request
// downloads it again.
func TestDeletedMediaIsReuploadedByThePhone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		now  account.Snapshot
		err  error
		code int
		body string
	}{
		"the phone has it":          {account.Snapshot{State: account.Ready}, nil, 200, "0123456789"},
		"the phone doesn't have it": {account.Snapshot{State: account.Ready}, account.ErrFileGone, 410, "MEDIA_GONE"},
		"the phone is offline":      {account.Snapshot{State: account.Ready}, account.ErrPhoneOffline, 503, "PHONE_AWAY"},
		"the account is offline":    {account.Snapshot{State: account.Error, Phone: "+549"}, nil, 503, "PHONE_AWAY"},
		"no phone is linked":        {account.Snapshot{State: account.QRRequired}, nil, 410, "MEDIA_GONE"},
		"the store is unavailable":  {account.Snapshot{State: account.Ready}, account.ErrStoreUnavailable, 503, "PHONE_AWAY"},
	} {
		files := &fakeFiles{mimetype: "image/jpeg"}
		second := startOwner(t, nil)
		s := newFakeSession(c.now)
		s.reupload = func(r *account.Reupload) error {
			files.mu.Lock()
			defer files.mu.Unlock()
			if files.reuploaded = c.err == nil; r.Path != "/v/1" || r.MessageID != "GONE" {
				t.Errorf("%+v", r)
			}
			return c.err
		}
		second.fixture.session = s
		first := start(t, ownedBy(second.peer), files.serve)
		if got := fetch(t, "GET", "http://"+first.public+"/messages/GONE/media", "", cliente); got.code != c.code ||
			!strings.Contains(got.body, c.body) {
			t.Errorf("%s: %d %s", name, got.code, got.body)
		}
	}
}

// An owner that runs an older release can't ask the phone to upload a file.
func TestReuploadAtAnOlderOwner(t *testing.T) {
	t.Parallel()
	address, _ := stub(t, func(c net.Conn) { _, _ = c.Write([]byte("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")) })
	r := start(t, ownedBy(address), func(c *Config) {
		(&fakeFiles{}).serve(c)
		c.Limits.SendTimeout = 3 * time.Second
	})
	if got := fetch(t, "GET", "http://"+r.public+"/messages/GONE/media", "", cliente); got.code != 503 ||
		!strings.Contains(got.body, "PHONE_AWAY") {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// filesOfOneSender are fakeFiles that only one person has sent.
type filesOfOneSender struct {
	*fakeFiles
	sender string
}

func (f filesOfOneSender) File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error) {
	if of.Sender != f.sender {
		return nil, account.ErrNoFile
	}
	return f.fakeFiles.File(ctx, c, of)
}

func TestMediaIsFoundByEitherFormOfItsSender(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) {
		files := filesOfOneSender{new(fakeFiles), "541100000002@s.whatsapp.net"}
		files.serve(c)
		c.Files, c.Person = files, func(text string) (string, error) { return text + "@s.whatsapp.net", nil }
	})
	for sender, want := range map[string]int{"541100000002": 200, "5491100000002": 200, "5491100000003": 404} {
		if got := fetch(t, "GET", "http://"+r.public+"/messages/A/media?sender="+sender, "", cliente); got.code != want {
			t.Errorf("%s: %d %s", sender, got.code, got.body)
		}
	}
}
