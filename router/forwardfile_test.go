package router

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"mime/multipart"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/media/spool"
	"session-manager/node/ownership"
)

// fileSession is a session that reads the files that it is asked to send.
type fileSession struct {
	*fakeSession
	read   func() // called after a file was read
	failed error  // returned after a file was read
	sums   [][32]byte
	files  []account.File
}

func (s *fileSession) Do(ctx context.Context, command account.Command) error {
	if m, ok := command.(*account.SendMessage); ok {
		sum, f := sha256.New(), m.File
		if _, err := io.Copy(sum, io.NewSectionReader(f.Content, 0, f.Size)); err != nil {
			return err
		}
		s.sums, s.files = append(s.sums, [32]byte(sum.Sum(nil))), append(s.files, *f)
		if s.read != nil {
			s.read()
		}
		if s.failed != nil {
			return s.failed
		}
	}
	return s.fakeSession.Do(ctx, command)
}

func newFileSession() *fileSession {
	return &fileSession{fakeSession: newFakeSession(account.Snapshot{State: account.Ready})}
}

// form returns a multipart body with a file, and its Content-Type header.
func form(file []byte, fields ...string) (body, header string) {
	var b bytes.Buffer
	to := multipart.NewWriter(&b)
	for _, field := range fields {
		name, value, _ := strings.Cut(field, "=")
		_ = to.WriteField(name, value)
	}
	part, _ := to.CreateFormFile("file", "a.bin")
	_, _ = part.Write(file)
	_ = to.Close()
	return b.String(), "Content-Type: " + to.FormDataContentType()
}

func largeFile() (file []byte, sum [32]byte) {
	file = make([]byte, 3<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(file)
	return file, sha256.Sum256(file)
}

// A large file reaches the owner intact, in either encoding and through any node, and leaves nothing in the spool.
func TestLargeFilesReachTheOwner(t *testing.T) {
	t.Parallel()
	file, sum := largeFile()
	dir := t.TempDir()
	disk := spool.New(dir, 100<<20)
	session := newFileSession()
	second := startOwner(t, func(c *Config) { c.Spool = disk })
	second.fixture.session = session
	first := start(t, ownedBy(second.peer), func(c *Config) { c.Spool = disk })
	asForm, kind := form(file, "to=5491100000002", "type=document", "caption=hola")
	asJSON := `{"to":"5491100000002","type":"document","file":{"filename":"a.bin","data":"` +
		base64.StdEncoding.EncodeToString(file) + `"},"caption":"hola"}`
	for _, at := range []*testNode{first, second} {
		for _, request := range [][2]string{{asForm, kind}, {asJSON, "Content-Type: application/json"}} {
			if a := fetch(t, "POST", "http://"+at.public+"/send", request[0], cliente, request[1]); a.code != 200 {
				t.Errorf("unexpected response: %d %s", a.code, a.body)
			}
		}
	}
	messages := session.messages()
	if len(messages) != 4 {
		t.Fatalf("%d messages, want 4", len(messages))
	}
	for i, m := range messages {
		if session.sums[i] != sum || m.File.SHA256 != sum || m.File.Filename != "a.bin" || m.Text != "hola" || m.File.Type != "document" {
			t.Errorf("%+v, %+v", m, m.File)
		}
	}
	if messages[0].BodyHash != messages[2].BodyHash {
		t.Error("the same request has different hashes on different nodes")
	}
	other, kind := form(file[1:], "to=5491100000002", "type=document", "caption=hola")
	a := fetch(t, "POST", "http://"+first.public+"/send", other, cliente, kind)
	if a.code != 200 || session.messages()[4].BodyHash == messages[0].BodyHash {
		t.Errorf("another file counts as the same request: %d %s", a.code, a.body)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 || disk.Reserved() > 0 {
		t.Errorf("the spool still has %v and %d reserved bytes", left, disk.Reserved())
	}
}

// If the owner changes during a send, the forwarding node sends the file to the next owner.
func TestFilesGoToTheNextOwner(t *testing.T) {
	t.Parallel()
	file, sum := largeFile()
	first, second := newFileSession(), newFileSession()
	two, third := startOwner(t, nil), startOwner(t, nil)
	two.fixture.session, third.fixture.session = first, second
	one := start(t, ownedBy(two.peer), nil)
	first.failed = ownership.ErrReleased
	first.read = func() { one.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer}) }
	body, kind := form(file, "to=5491100000002", "type=document")
	if a := fetch(t, "POST", "http://"+one.public+"/send", body, cliente, kind); a.code != 200 {
		t.Fatalf("unexpected response: %d %s", a.code, a.body)
	}
	if len(first.sums) == 0 || len(second.sums) != 1 || second.sums[0] != sum || len(first.messages()) != 0 {
		t.Errorf("the first owner read %x, the second %x", first.sums, second.sums)
	}
}

// A rejected file gets a specific error, and neither node keeps any of it.
func TestRejectedFilesReleaseTheirSpace(t *testing.T) {
	t.Parallel()
	file, _ := largeFile()
	body, kind := form(file, "to=5491100000002", "type=document")
	for name, c := range map[string]struct {
		at, owner    int64 // spool sizes
		largest      int64
		body, header string
		want         string
	}{
		"file too large":        {100 << 20, 100 << 20, 2 << 20, body, kind, "413 MEDIA_TOO_LARGE"},
		"no space":              {1 << 20, 100 << 20, 100 << 20, body, kind, "503 MEDIA_BUSY"},
		"no space at the owner": {100 << 20, 1 << 20, 100 << 20, body, kind, "503 MEDIA_BUSY"},
		"cut off":               {100 << 20, 100 << 20, 100 << 20, body[:len(body)-10], kind, "400 INVALID_REQUEST"},
		"no type":               {100 << 20, 100 << 20, 100 << 20, strings.Replace(body, "type", "kind", 1), kind, "400 INVALID_REQUEST"},
		"a long text": {100 << 20, 100 << 20, 100 << 20, `{"to":"1","message":"` + strings.Repeat("a", 2<<20) + `"}`, "A: b",
			"413 BODY_TOO_LARGE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spools := []*spool.Spool{spool.New(t.TempDir(), c.at), spool.New(t.TempDir(), c.owner)}
			second := startOwner(t, func(cfg *Config) { cfg.Spool = spools[1] })
			second.fixture.session = newFileSession()
			w := ownedBy(second.peer)
			first := start(t, w, func(cfg *Config) { cfg.Spool, cfg.Limits.MaxFile = spools[0], c.largest })
			a := fetch(t, http.MethodPost, "http://"+first.public+"/send", c.body, cliente, c.header)
			if status, code, _ := strings.Cut(c.want, " "); strconv.Itoa(a.code) != status || !strings.Contains(a.body, code) {
				t.Errorf("got %d %s, want %s", a.code, a.body, c.want)
			}
			testwait.Eventually(t, "the spool space to be released", func() bool { return spools[0].Reserved()+spools[1].Reserved() == 0 })
		})
	}
}

// An oversized request is rejected before all of it has arrived.
func TestOversizedRequestsAreRejectedEarly(t *testing.T) {
	t.Parallel()
	first := startOwner(t, func(c *Config) { c.Limits.ReadTimeout, c.Limits.UploadSlack = never, never })
	first.fixture.session = newFileSession()
	fields := make([]string, 5)
	for i := range fields {
		fields[i] = fmt.Sprint(i, "=", strings.Repeat("a", 400_000))
	}
	body, kind := form(nil, fields...)
	for name, c := range map[string][2]string{
		"fields":           {"A: b\r\n\r\n" + body[:len(body)-300], "BODY_TOO_LARGE"},
		"file with Expect": {"Expect: 100-continue\r\n\r\n", "MEDIA_TOO_LARGE"},
	} {
		t.Run(name, func(t *testing.T) {
			conn, err := net.Dial("tcp", first.public)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(testwait.Timeout))
			length := 100 << 20
			if c[1] == "MEDIA_TOO_LARGE" {
				length = 200 << 20
			}
			go func() {
				_, _ = fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: a\r\n%s\r\n%s\r\nContent-Length: %d\r\n%s", cliente, kind, length, c[0])
			}()
			resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			if text, err := io.ReadAll(resp.Body); resp.StatusCode != 413 || !strings.Contains(string(text), c[1]) {
				t.Errorf("%s %s, %v, want %s", resp.Status, text, err, c[1])
			}
		})
	}
}

func TestAbortedUploadReleasesItsSpace(t *testing.T) {
	t.Parallel()
	disk := spool.New(t.TempDir(), 100<<20)
	first := startOwner(t, func(c *Config) { c.Spool = disk })
	file, _ := largeFile()
	body, kind := form(file, "to=5491100000002", "type=document")
	conn, err := net.Dial("tcp", first.public)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: a\r\n%s\r\n%s\r\nContent-Length: %d\r\n\r\n%s", cliente, kind, len(body),
		body[:len(body)/2])
	if err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the upload to start", func() bool { return disk.Reserved() > 0 })
	_ = conn.Close()
	testwait.Eventually(t, "the spool space to be released", func() bool { return disk.Reserved() == 0 })
}
