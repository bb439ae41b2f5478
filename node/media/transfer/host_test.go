package transfer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// host is a fake media host. Like WhatsApp's, it keeps partial uploads.
type host struct {
	name   string
	auth   string // the authorization that it accepts
	client *http.Client

	// before intercepts each request. It returns true if it has handled the request.
	before func(w http.ResponseWriter, r *http.Request) bool
	// cut is the number of bytes after which the connection of an upload or download breaks, once; 0: never.
	cut int

	mu       sync.Mutex
	files    map[string][]byte // by token; may be partial
	received int               // bytes of all uploads
	requests []string          // method, and resume, offset or range
}

// start serves a host on loopback.
func start(t testing.TB, h *host) *host {
	t.Helper()
	s := httptest.NewUnstartedServer(h)
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	h.client = s.Client()
	h.name, h.files = strings.TrimPrefix(s.URL, "https://"), map[string][]byte{}
	return h
}

func (h *host) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	h.mu.Lock()
	fields := []string{r.Method, query.Get("resume"), query.Get("file_offset"), r.Header.Get("Range")}
	h.requests = append(h.requests, strings.TrimSpace(strings.Join(fields, " ")))
	h.mu.Unlock()
	if h.before != nil && h.before(w, r) {
		return
	}
	if r.Method == http.MethodGet {
		h.download(w, r)
		return
	}
	token := query.Get("token")
	if r.URL.Path != "/mms/document/"+token || query.Get("auth") != h.auth {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	isComplete := func() bool {
		sum := sha256.Sum256(h.files[token])
		return base64.RawURLEncoding.EncodeToString(sum[:]) == token
	}
	path := `"url":"https://elsewhere.invalid/x","direct_path":"/v/t62.7119-24/` + token + `?oh=1"}`
	h.mu.Lock()
	defer h.mu.Unlock()
	if query.Has("resume") {
		if isComplete() {
			_, _ = io.WriteString(w, `{"resume":"complete",`+path)
		} else {
			_, _ = fmt.Fprintf(w, `{"resume":"%d"}`, len(h.files[token]))
		}
		return
	}
	offset, _ := strconv.Atoi(query.Get("file_offset"))
	part := bytes.NewBuffer(h.files[token][:offset])
	from := io.Reader(r.Body)
	if h.cut > 0 {
		from = io.LimitReader(r.Body, int64(h.cut))
	}
	n, err := io.Copy(part, from)
	h.files[token], h.received = part.Bytes(), h.received+int(n)
	if h.cut > 0 || err != nil {
		h.cut = 0
		panic(http.ErrAbortHandler)
	}
	if !isComplete() {
		http.Error(w, `{"debug_info":{"type":"BAD_CHECKSUM"}}`, http.StatusBadRequest)
		return
	}
	_, _ = io.WriteString(w, `{`+path)
}

func (h *host) download(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	file, cut := h.files[strings.TrimPrefix(r.URL.Path, "/v/t62.7119-24/")], h.cut
	h.cut = 0
	h.mu.Unlock()
	if file == nil {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	if cut > 0 {
		w.Header().Set("Content-Length", strconv.Itoa(len(file)))
		_, _ = w.Write(file[:cut])
		panic(http.ErrAbortHandler)
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
}

// hangUp is a before hook that drops the connection.
func hangUp(http.ResponseWriter, *http.Request) bool { panic(http.ErrAbortHandler) }

// addFile stores a file on the host as if it had been uploaded.
func (h *host) addFile(s *EncryptedFile, damaged bool) File {
	content := make([]byte, s.size)
	_, _ = s.content.ReadAt(content, 0)
	if damaged {
		content[len(content)/2] ^= 1
	}
	token := base64.RawURLEncoding.EncodeToString(s.file.EncSHA256)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.files[token] = content
	f := s.file
	f.DirectPath = "/v/t62.7119-24/" + token + "?oh=1"
	return f
}

func (h *host) requestLog() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return strings.Join(h.requests, ", ")
}

// client returns a Client with short retry delays. It trusts all test hosts, which share one certificate.
func client(hosts ...*host) *Client {
	return &Client{HTTP: hosts[0].client, pause: time.Millisecond}
}

// account provides hosts, and a new authorization on each renewal.
type account struct {
	hosts    []string
	auths    []string
	connects int
}

func (a *account) connect(_ context.Context, renew bool) (Connection, error) {
	a.connects++
	if renew && len(a.auths) > 1 {
		a.auths = a.auths[1:]
	}
	return Connection{Auth: a.auths[0], Hosts: a.hosts}, nil
}

func names(hosts ...*host) (all []string) {
	for _, h := range hosts {
		all = append(all, h.name)
	}
	return all
}

// tempFile returns a temporary file with the given content, positioned at its start.
func tempFile(t testing.TB, content []byte) *os.File {
	t.Helper()
	f, err := os.CreateTemp(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	if _, err := f.WriteAt(content, 0); err != nil {
		t.Fatal(err)
	}
	return f
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	return b
}

func encrypt(t testing.TB, content []byte) *EncryptedFile {
	t.Helper()
	f := tempFile(t, content)
	s, err := Encrypt(t.Context(), Document, f, f)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// content reads a whole file.
func content(t testing.TB, f *os.File) []byte {
	t.Helper()
	b, err := io.ReadAll(io.NewSectionReader(f, 0, 1<<40))
	if err != nil {
		t.Fatal(err)
	}
	return b
}
