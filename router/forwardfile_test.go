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

// reader is a session that reads the files that it is to send.
type reader struct {
	*fakeSession
	read   func() // once it has
	failed error  // after that
	sums   [][32]byte
	files  []account.File
}

func (s *reader) Do(ctx context.Context, command account.Command) error {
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

func newReader() *reader {
	return &reader{fakeSession: newFakeSession(account.Snapshot{State: account.Ready})}
}

// form returns a request with a file as a part, and its Content-Type.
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

func large() (file []byte, sum [32]byte) {
	file = make([]byte, 3<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(file)
	return file, sha256.Sum256(file)
}

// A large file gets to the owner whole, by whichever way it comes and wherever the owner is, and nothing of it stays.
func TestLargeFilesReachTheOwner(t *testing.T) {
	t.Parallel()
	file, sum := large()
	dir := t.TempDir()
	disk := spool.New(dir, 100<<20)
	session := newReader()
	two := owner(t, func(c *Config) { c.Spool = disk })
	two.world.session = session
	one := start(t, elsewhere(two.peer), func(c *Config) { c.Spool = disk })
	asForm, kind := form(file, "to=5491100000002", "type=document", "caption=hola")
	asJSON := `{"to":"5491100000002","type":"document","file":{"filename":"a.bin","data":"` +
		base64.StdEncoding.EncodeToString(file) + `"},"caption":"hola"}`
	for _, at := range []*running{one, two} {
		for _, request := range [][2]string{{asForm, kind}, {asJSON, "Content-Type: application/json"}} {
			if a := ask(t, "POST", "http://"+at.public+"/send", request[0], cliente, request[1]); a.code != 200 {
				t.Errorf("%d %s", a.code, a.body)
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
		t.Error("a request is another one at another node")
	}
	other, kind := form(file[1:], "to=5491100000002", "type=document", "caption=hola")
	a := ask(t, "POST", "http://"+one.public+"/send", other, cliente, kind)
	if a.code != 200 || session.messages()[4].BodyHash == messages[0].BodyHash {
		t.Errorf("another file counts as the same request: %d %s", a.code, a.body)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 || disk.Taken() > 0 {
		t.Errorf("%v stay, with %d bytes", left, disk.Taken())
	}
}

// The owner changes while it has the file: the next one gets it too, from the node that was asked.
func TestFilesGoToTheNextOwner(t *testing.T) {
	t.Parallel()
	file, sum := large()
	first, second := newReader(), newReader()
	two, three := owner(t, nil), owner(t, nil)
	two.world.session, three.world.session = first, second
	one := start(t, elsewhere(two.peer), nil)
	first.failed = ownership.ErrReleased
	first.read = func() { one.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer}) }
	body, kind := form(file, "to=5491100000002", "type=document")
	if a := ask(t, "POST", "http://"+one.public+"/send", body, cliente, kind); a.code != 200 {
		t.Fatalf("%d %s", a.code, a.body)
	}
	if len(first.sums) == 0 || len(second.sums) != 1 || second.sums[0] != sum || len(first.messages()) != 0 {
		t.Errorf("%x, then %x", first.sums, second.sums)
	}
}

// What is wrong with a file is said, and neither the node that was asked nor the owner keeps anything.
func TestFilesThatAreRefused(t *testing.T) {
	t.Parallel()
	file, _ := large()
	body, kind := form(file, "to=5491100000002", "type=document")
	for name, c := range map[string]struct {
		at, owner    int64 // space there
		largest      int64
		body, header string
		want         string
	}{
		"larger than files may be": {100 << 20, 100 << 20, 2 << 20, body, kind, "413 MEDIA_TOO_LARGE"},
		"no space":                 {1 << 20, 100 << 20, 100 << 20, body, kind, "503 MEDIA_BUSY"},
		"no space at the owner":    {100 << 20, 1 << 20, 100 << 20, body, kind, "503 MEDIA_BUSY"},
		"cut off":                  {100 << 20, 100 << 20, 100 << 20, body[:len(body)-10], kind, "400 INVALID_REQUEST"},
		"no type":                  {100 << 20, 100 << 20, 100 << 20, strings.Replace(body, "type", "kind", 1), kind, "400 INVALID_REQUEST"},
		"a long text": {100 << 20, 100 << 20, 100 << 20, `{"to":"1","message":"` + strings.Repeat("a", 2<<20) + `"}`, "A: b",
			"413 BODY_TOO_LARGE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spools := []*spool.Spool{spool.New(t.TempDir(), c.at), spool.New(t.TempDir(), c.owner)}
			two := owner(t, func(cfg *Config) { cfg.Spool = spools[1] })
			two.world.session = newReader()
			w := elsewhere(two.peer)
			one := start(t, w, func(cfg *Config) { cfg.Spool, cfg.Limits.Largest = spools[0], c.largest })
			a := ask(t, http.MethodPost, "http://"+one.public+"/send", c.body, cliente, c.header)
			if status, code, _ := strings.Cut(c.want, " "); strconv.Itoa(a.code) != status || !strings.Contains(a.body, code) {
				t.Errorf("%d %s, want %s", a.code, a.body, c.want)
			}
			testwait.Eventually(t, "all space is free", func() bool { return spools[0].Taken()+spools[1].Taken() == 0 })
		})
	}
}

// What can't be taken is refused as soon as that is known, and not after all of it has come.
func TestTooMuchIsRefusedEarly(t *testing.T) {
	t.Parallel()
	one := owner(t, nil)
	one.world.session = newReader()
	fields := make([]string, 5)
	for i := range fields {
		fields[i] = fmt.Sprint(i, "=", strings.Repeat("a", 400_000))
	}
	body, kind := form(nil, fields...)
	for name, c := range map[string][2]string{
		"fields":               {"A: b\r\n\r\n" + body[:len(body)-300], "BODY_TOO_LARGE"},
		"a file, asking first": {"Expect: 100-continue\r\n\r\n", "MEDIA_TOO_LARGE"},
	} {
		t.Run(name, func(t *testing.T) {
			conn, err := net.Dial("tcp", one.public)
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
			answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer answer.Body.Close()
			if text, err := io.ReadAll(answer.Body); answer.StatusCode != 413 || !strings.Contains(string(text), c[1]) {
				t.Errorf("%s %s, %v, want %s", answer.Status, text, err, c[1])
			}
		})
	}
}

// A caller that leaves in the middle of a file leaves nothing behind.
func TestCallerLeavesWithinItsFile(t *testing.T) {
	t.Parallel()
	disk := spool.New(t.TempDir(), 100<<20)
	one := owner(t, func(c *Config) { c.Spool = disk })
	file, _ := large()
	body, kind := form(file, "to=5491100000002", "type=document")
	conn, err := net.Dial("tcp", one.public)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: a\r\n%s\r\n%s\r\nContent-Length: %d\r\n\r\n%s", cliente, kind, len(body),
		body[:len(body)/2])
	if err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the file comes", func() bool { return disk.Taken() > 0 })
	_ = conn.Close()
	testwait.Eventually(t, "its space is free", func() bool { return disk.Taken() == 0 })
}
