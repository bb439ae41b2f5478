package transfer

import (
	"bytes"
	"errors"
	"net/http"
	"os"
	"testing"
)

// download downloads a file, and checks that the target holds either all of it or nothing.
func download(t *testing.T, c *Client, hosts []string, f File, want []byte) error {
	t.Helper()
	to := tempFile(t, []byte("what was there before"))
	err := c.Download(t.Context(), hosts, f, to)
	if err != nil {
		want = nil
	}
	if !bytes.Equal(content(t, to), want) {
		t.Errorf("the target has %d bytes, error: %v", len(content(t, to)), err)
	}
	return err
}

// If a host is unreachable, fails or has a damaged copy, the next one is tried.
func TestDownloadGoesToTheNextHost(t *testing.T) {
	plain := noise(300_000)
	s := encrypt(t, plain)
	unreachable, busy := start(t, &host{before: hangUp}), start(t, &host{before: respondWith(http.StatusBadGateway)})
	damaged, good := start(t, &host{}), start(t, &host{})
	damaged.addFile(s, true)
	f := good.addFile(s, false)
	if err := download(t, client(good), names(unreachable, busy, damaged, good), f, plain); err != nil {
		t.Error(err)
	}
	err := download(t, client(good), names(damaged), f, nil)
	var last *Unavailable
	if !errors.Is(err, ErrDamaged) || !errors.As(err, &last) || last.Host != damaged.name {
		t.Error(err)
	}
	if asked := damaged.requestLog(); asked != "GET, GET" { // once for each download
		t.Errorf("requests to the host with a damaged copy: %s, want one per download", asked)
	}
}

// After a broken connection, the download resumes from the same host or another one.
func TestBrokenDownloadResumes(t *testing.T) {
	plain := noise(3 << 20)
	s := encrypt(t, plain)
	h := start(t, &host{cut: 1 << 20})
	if err := download(t, client(h), names(h), h.addFile(s, false), plain); err != nil {
		t.Error(err)
	}
	if h.requestLog() == "GET" || h.requestLog() == "GET, GET" {
		t.Errorf("the download restarted instead of resuming: %s", h.requestLog())
	}
	// The first half is damaged, and its host then fails.
	dying, good := start(t, &host{cut: 2 << 20}), start(t, &host{})
	f := dying.addFile(s, true)
	dying.before = func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Header.Get("Range") != "" {
			panic(http.ErrAbortHandler)
		}
		return false
	}
	good.addFile(s, false)
	if err := download(t, client(good), names(dying, good), f, plain); err != nil {
		t.Errorf("%v: %s; %s", err, dying.requestLog(), good.requestLog())
	}
	// A host without support for ranges restarts from the beginning.
	plainHost := start(t, &host{cut: 1 << 20})
	plainHost.before = func(_ http.ResponseWriter, r *http.Request) bool { r.Header.Del("Range"); return false }
	if err := download(t, client(good), names(plainHost), plainHost.addFile(s, false), plain); err != nil {
		t.Errorf("%v: %s", err, plainHost.requestLog())
	}
}

func TestDownloadErrors(t *testing.T) {
	s := encrypt(t, noise(5000))
	for _, status := range []int{http.StatusForbidden, http.StatusNotFound, http.StatusGone} {
		h := start(t, &host{before: respondWith(status)})
		if err := download(t, client(h), names(h, h), h.addFile(s, false), nil); !errors.Is(err, ErrGone) || h.requestLog() != "GET" {
			t.Errorf("%v after %s", err, h.requestLog())
		}
	}
	busy := start(t, &host{before: respondWith(http.StatusServiceUnavailable)})
	var last *Unavailable
	if err := download(t, client(busy), names(busy), busy.addFile(s, false), nil); !errors.As(err, &last) ||
		last.Status != 503 || last.Host != busy.name {
		t.Error(err)
	}
	if err := download(t, client(busy), nil, busy.addFile(s, false), nil); !errors.As(err, &last) || last.Host != "" {
		t.Errorf("without hosts: %v", err)
	}
	h := start(t, &host{})
	c := client(h)
	c.Limit = 4000
	if err := download(t, c, names(h), h.addFile(s, false), nil); !errors.Is(err, ErrTooLarge) {
		t.Error(err)
	}
	c.Limit = 5000
	if err := download(t, c, names(h), h.addFile(s, false), noise(5000)); err != nil {
		t.Error(err)
	}
}

// If the message's attributes are wrong, no host can help, and the caller gets no data.
func TestWrongAttributesFailDownload(t *testing.T) {
	h := start(t, &host{})
	s := encrypt(t, noise(5000))
	for name, change := range map[string]func(*File){
		"another kind":     func(f *File) { f.Kind = Audio },
		"another key":      func(f *File) { f.Key = make([]byte, 32) },
		"no key":           func(f *File) { f.Key = nil },
		"another SHA-256":  func(f *File) { f.SHA256 = make([]byte, 32) },
		"no SHA-256":       func(f *File) { f.SHA256 = nil },
		"no encrypted sum": func(f *File) { f.EncSHA256 = nil },
	} {
		f := h.addFile(s, false)
		change(&f)
		if err := download(t, client(h), names(h), f, nil); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Paths are untrusted, but must always lead to WhatsApp's hosts.
func TestPathsStayAtTheHosts(t *testing.T) {
	for path, valid := range map[string]bool{
		"/v/x?oh=1": true, "//elsewhere.invalid/x": true, "/@elsewhere.invalid/x": true, "/x#y": true,
		"": false, "@elsewhere.invalid/x": false, ".elsewhere.invalid/x": false, ":1/x": false,
		"https://elsewhere.invalid/x": false, "/x\r\nHost: y": false,
	} {
		r, err := newDownloadRequest(t.Context(), "mmg.whatsapp.net", File{DirectPath: path, URL: "https://elsewhere.invalid/x"})
		if (err == nil) != valid || err == nil && (r.URL.Host != "mmg.whatsapp.net" || r.URL.User != nil) ||
			err != nil && !errors.Is(err, ErrDamaged) {
			t.Errorf("%q: %v", path, err)
		}
	}
}

// A host may return any content, in chunks of any size.
func FuzzDecrypter(f *testing.F) {
	f.Add([]byte("hola"), uint16(3), false)
	f.Add(noise(100), uint16(16), true)
	f.Add([]byte{}, uint16(1), true)
	f.Fuzz(func(t *testing.T, b []byte, chunk uint16, good bool) {
		file, want := File{Kind: Document, Key: make([]byte, 32), EncSHA256: make([]byte, 32)}, b
		if good {
			s := encrypt(t, b)
			file, b = s.file, content(t, s.content.(*os.File))
		}
		to := tempFile(t, nil)
		o, err := newDecrypter(file, to)
		if err != nil {
			t.Fatal(err)
		}
		for len(b) > 0 {
			n := min(len(b), int(chunk)+1)
			if _, err := o.Write(b[:n]); err != nil {
				t.Fatal(err)
			}
			b = b[n:]
		}
		err = o.finish()
		if good && (err != nil || !o.isComplete() || !bytes.Equal(content(t, to), want)) || !good && !errors.Is(err, ErrDamaged) {
			t.Fatal(err)
		}
	})
}
