package history

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"
)

// encryptChunk returns a chunk as a phone encrypts it, and its announcement.
func encryptChunk(t *testing.T, plain []byte) ([]byte, *waE2E.HistorySyncNotification) {
	t.Helper()
	key := bytes.Repeat([]byte{7}, 32)
	keys, err := hkdf.Key(sha256.New, key, nil, "WhatsApp History Keys", 112)
	if err != nil {
		t.Fatal(err)
	}
	block, err := aes.NewCipher(keys[16:48])
	if err != nil {
		t.Fatal(err)
	}
	padding := aes.BlockSize - len(plain)%aes.BlockSize
	text := append(bytes.Clone(plain), bytes.Repeat([]byte{byte(padding)}, padding)...)
	cipher.NewCBCEncrypter(block, keys[:16]).CryptBlocks(text, text)
	mac := hmac.New(sha256.New, keys[48:80])
	mac.Write(keys[:16])
	mac.Write(text)
	text = append(text, mac.Sum(nil)[:10]...)
	hash, encHash := sha256.Sum256(plain), sha256.Sum256(text)
	return text, &waE2E.HistorySyncNotification{MediaKey: key, FileSHA256: hash[:], FileEncSHA256: encHash[:],
		DirectPath: proto.String("/v/file?a=b")}
}

// Download returns the chunk from the first host that has all of it, checks it against the announcement, and leaves
// nothing on the disk.
func TestDownload(t *testing.T) {
	plain := bytes.Repeat([]byte("piece"), 50_000)
	text, chunk := encryptChunk(t, plain)
	other, _ := encryptChunk(t, []byte("other"))
	wrongMAC := bytes.Clone(text)
	wrongMAC[len(wrongMAC)-1]++
	forged := proto.Clone(chunk).(*waE2E.HistorySyncNotification)
	sum := sha256.Sum256(wrongMAC)
	forged.FileEncSHA256 = sum[:]
	misnamed := proto.Clone(chunk).(*waE2E.HistorySyncNotification)
	misnamed.FileSHA256 = make([]byte, 32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Host {
		case "good":
			_, _ = w.Write(text)
		case "other":
			_, _ = w.Write(other)
		case "forged":
			_, _ = w.Write(wrongMAC)
		case "cut":
			w.Header().Set("Content-Length", "1000000")
			_, _ = w.Write(text[:1000])
		case "gone":
			http.NotFound(w, r)
		default:
			http.Error(w, "busy", http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	transport := &http.Transport{DialTLSContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	}}
	defer transport.CloseIdleConnections()
	for name, c := range map[string]struct {
		chunk    *waE2E.HistorySyncNotification
		hosts    []string
		wantGone bool
		wantOK   bool
	}{
		"the first host":        {chunk, []string{"good"}, false, true},
		"the next host":         {chunk, []string{"busy", "other", "cut", "gone", "good"}, false, true},
		"all hosts unavailable": {chunk, []string{"busy", "cut"}, false, false},
		"gone":                  {chunk, []string{"gone"}, true, false},
		"a wrong MAC":           {forged, []string{"forged"}, true, false},
		"a wrong hash":          {misnamed, []string{"good"}, true, false},
		"an empty announcement": {&waE2E.HistorySyncNotification{}, []string{"good"}, true, false},
	} {
		dir := t.TempDir()
		file, err := Download(t.Context(), &http.Client{Transport: transport}, c.hosts, c.chunk, dir)
		if (err == nil) != c.wantOK || errors.Is(err, ErrGone) != c.wantGone {
			t.Errorf("%s: %v", name, err)
		}
		if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
			t.Errorf("%s: files left on the disk: %v, %v", name, left, err)
		}
		if err != nil {
			continue
		}
		if got, err := io.ReadAll(file); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
		if err := file.Close(); err != nil {
			t.Error(err)
		}
	}
}

// The chunk is decrypted and verified while it arrives, so canceling in the middle of the body stops all three.
func TestDownloadStopsWhenCanceled(t *testing.T) {
	text, chunk := encryptChunk(t, bytes.Repeat([]byte("piece"), 50_000))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write(text[:len(text)/2])
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	defer server.Close()
	client := &http.Client{Transport: cancelOnRead{server.Client().Transport, cancel}}
	_, err := Download(ctx, client, []string{server.Listener.Addr().String()}, chunk, t.TempDir())
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}

// cancelOnRead is a transport that calls cancel when the first bytes of a response body have been read.
type cancelOnRead struct {
	http.RoundTripper
	cancel context.CancelFunc
}

func (c cancelOnRead) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := c.RoundTripper.RoundTrip(r)
	if err == nil {
		resp.Body = struct {
			io.Reader
			io.Closer
		}{io.TeeReader(resp.Body, c), resp.Body}
	}
	return resp, err
}

func (c cancelOnRead) Write(b []byte) (int, error) {
	c.cancel()
	return len(b), nil
}

// A download leaves disk space for the store, whether or not the host sends a Content-Length. The error allows a retry.
func TestDownloadKeepsDiskReserve(t *testing.T) {
	text, chunk := encryptChunk(t, bytes.Repeat([]byte("piece"), 50_000))
	for name, length := range map[string]string{"known length": fmt.Sprint(len(text)), "unknown length": ""} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if length != "" {
				w.Header().Set("Content-Length", length)
			}
			_, _ = w.Write(text)
		}))
		defer server.Close()
		disk := freeBytes
		defer func() { freeBytes = disk }()
		enough := diskReserve + maxDownloads*int64(len(text))
		for free, want := range map[int64]bool{enough: true, enough - 1: false, 1000: false} {
			freeBytes = func(string) (int64, error) { return free, nil }
			f, err := Download(t.Context(), server.Client(), []string{server.Listener.Addr().String()}, chunk, t.TempDir())
			if (err == nil) != want || errors.Is(err, ErrGone) {
				t.Errorf("%s, %d bytes free: %v", name, free, err)
			}
			if err == nil {
				_ = f.Close()
			}
		}
	}
}
