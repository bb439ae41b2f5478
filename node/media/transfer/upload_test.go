package transfer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
)

// A file of any size survives a round trip, whether it is encrypted in place or into another file.
func TestRoundTrip(t *testing.T) {
	h := start(t, &host{auth: "a"})
	for _, size := range []int{0, 1, 15, 16, 17, 32<<10 - 1, 32 << 10, 64<<10 + 5, 300_000} {
		for _, inPlace := range []bool{true, false} {
			plain := noise(size)
			from := tempFile(t, plain)
			to := from
			if !inPlace {
				to = tempFile(t, nil)
			}
			s, err := Encrypt(t.Context(), Document, from, to)
			if err != nil {
				t.Fatal(err)
			}
			if !inPlace && !bytes.Equal(content(t, from), plain) {
				t.Errorf("%d bytes: the source file was modified", size)
			}
			sent, err := client(h).Upload(t.Context(), (&account{hosts: names(h), auths: []string{"a"}}).connect, s)
			if err != nil || sent.Length != int64(size) || sent.URL == "" {
				t.Fatalf("%d bytes: %+v, %v", size, sent, err)
			}
			back := tempFile(t, []byte("what was there before"))
			if err := client(h).Download(t.Context(), names(h), sent, back); err != nil || !bytes.Equal(content(t, back), plain) {
				t.Errorf("%d bytes, in place %v: %v", size, inPlace, err)
			}
		}
	}
}

func TestHKDFInfoMatchesWhatsmeow(t *testing.T) {
	for kind, purpose := range map[Kind]whatsmeow.MediaType{Image: whatsmeow.MediaImage, Video: whatsmeow.MediaVideo,
		Audio:    whatsmeow.MediaAudio,
		Document: whatsmeow.MediaDocument, LinkPreview: whatsmeow.MediaLinkThumbnail} {
		if hkdfInfo[kind] != string(purpose) {
			t.Errorf("%s: got %q, want %q", kind, hkdfInfo[kind], purpose)
		}
	}
}

// respondWith returns a before hook that responds to every request with one status.
func respondWith(status int) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool { w.WriteHeader(status); return true }
}

func TestUploadGoesToTheNextHost(t *testing.T) {
	unreachable, busy := start(t, &host{before: hangUp}), start(t, &host{before: respondWith(http.StatusServiceUnavailable)})
	good := start(t, &host{auth: "a"})
	for _, size := range []int{1000, 6 << 20} {
		a := &account{hosts: names(unreachable, busy, good), auths: []string{"a"}}
		if _, err := client(good).Upload(t.Context(), a.connect, encrypt(t, noise(size))); err != nil {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

// If the authorization expires early, it is renewed once, before any data of a large file is sent.
func TestAuthorizationIsRenewed(t *testing.T) {
	for _, size := range []int{1000, 6 << 20} {
		h := start(t, &host{auth: "new"})
		a := &account{hosts: names(h), auths: []string{"old", "new"}}
		if _, err := client(h).Upload(t.Context(), a.connect, encrypt(t, noise(size))); err != nil || a.connects != 2 || h.received > size+26 {
			t.Errorf("%d bytes: %v; %d connects, %d bytes received", size, err, a.connects, h.received)
		}
	}
	h := start(t, &host{auth: "never"})
	a := &account{hosts: names(h, h), auths: []string{"secret"}}
	_, err := client(h).Upload(t.Context(), a.connect, encrypt(t, noise(1000)))
	var last *Unavailable
	if !errors.As(err, &last) || last.Status != http.StatusUnauthorized || last.Host != h.name || a.connects > 1+maxRounds {
		t.Errorf("got %v after %d connects", err, a.connects)
	}
}

// If the connection breaks halfway through a large file, only the rest is sent, to the same host.
func TestBrokenUploadResumes(t *testing.T) {
	const size = 8 << 20
	first, second := start(t, &host{auth: "a", cut: size / 2}), start(t, &host{auth: "a"})
	a := &account{hosts: names(first, second), auths: []string{"a"}}
	s := encrypt(t, noise(size))
	sent, err := client(first).Upload(t.Context(), a.connect, s)
	if err != nil {
		t.Fatal(err)
	}
	if all := first.received + second.received; all < size || all > size*8/5 {
		t.Errorf("%d bytes were received of a file of %d: %s", all, size, first.requestLog())
	}
	back := tempFile(t, nil)
	if err := client(first).Download(t.Context(), names(first), sent, back); err != nil || !bytes.Equal(content(t, back), noise(size)) {
		t.Error(err)
	}
}

// If the response to a complete upload is lost, a resume query recovers it, and the file isn't sent again.
func TestLostResponseIsRecovered(t *testing.T) {
	h, lost := start(t, &host{auth: "a"}), false
	h.before = func(_ http.ResponseWriter, r *http.Request) bool {
		if lost {
			return false
		}
		lost = true
		token := r.URL.Query().Get("token")
		b, _ := io.ReadAll(r.Body)
		h.files[token] = b
		panic(http.ErrAbortHandler)
	}
	a := &account{hosts: names(h), auths: []string{"a"}}
	if _, err := client(h).Upload(t.Context(), a.connect, encrypt(t, noise(1000))); err != nil || h.requestLog() != "POST, POST 1" {
		t.Errorf("%v: %s", err, h.requestLog())
	}
}

// The host's partial upload belongs to other content.
func TestMismatchedPartialUploadRestarts(t *testing.T) {
	h := start(t, &host{auth: "a"})
	s := encrypt(t, noise(6<<20))
	f := h.addFile(s, true)
	token := strings.TrimSuffix(strings.TrimPrefix(f.DirectPath, "/v/t62.7119-24/"), "?oh=1")
	h.files[token] = h.files[token][:4<<20]
	a := &account{hosts: names(h), auths: []string{"a"}}
	if _, err := client(h).Upload(t.Context(), a.connect, s); err != nil || h.requestLog() != "POST 1, POST  4194304, POST" {
		t.Errorf("%v: %s", err, h.requestLog())
	}
}

func TestUploadErrors(t *testing.T) {
	large := start(t, &host{before: respondWith(http.StatusRequestEntityTooLarge)})
	a := &account{hosts: names(large), auths: []string{"secret"}}
	if _, err := client(large).Upload(t.Context(), a.connect, encrypt(t, noise(1000))); !errors.Is(err, ErrTooLarge) ||
		large.requestLog() != "POST" {
		t.Errorf("%v after %s", err, large.requestLog())
	}
	busy, unreachable := start(t, &host{before: respondWith(http.StatusInsufficientStorage)}), start(t, &host{before: hangUp})
	var last *Unavailable
	for want, hosts := range map[int][]string{http.StatusInsufficientStorage: names(busy), 0: names(unreachable)} {
		a.hosts = hosts
		_, err := client(busy).Upload(t.Context(), a.connect, encrypt(t, noise(1000)))
		if !errors.As(err, &last) || last.Host != hosts[0] || last.Status != want || strings.Contains(err.Error(), "secret") {
			t.Errorf("%v", err)
		}
	}
	a.hosts = nil
	if _, err := client(busy).Upload(t.Context(), a.connect, encrypt(t, noise(1000))); !errors.As(err, &last) {
		t.Errorf("without hosts: %v", err)
	}
	offline := errors.New("offline")
	connect := func(context.Context, bool) (Connection, error) { return Connection{}, offline }
	if _, err := client(busy).Upload(t.Context(), connect, encrypt(t, nil)); !errors.Is(err, offline) {
		t.Error(err)
	}
}

func TestContextEndsTransfers(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	h := start(t, &host{before: func(http.ResponseWriter, *http.Request) bool { cancel(); panic(http.ErrAbortHandler) }})
	a := &account{hosts: names(h), auths: []string{"a"}}
	if _, err := client(h).Upload(ctx, a.connect, encrypt(t, noise(1000))); !errors.Is(err, context.Canceled) || h.requestLog() != "POST" {
		t.Errorf("%v after %s", err, h.requestLog())
	}
	if err := client(h).Download(ctx, names(h), h.addFile(encrypt(t, nil), false), tempFile(t, nil)); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if _, err := Encrypt(ctx, Document, bytes.NewReader(nil), tempFile(t, nil)); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
