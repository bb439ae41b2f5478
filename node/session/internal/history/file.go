package history

import (
	"bufio"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/socket"
)

const (
	// maxFile limits the size of a piece, in bytes. The download needs as much room on the disk.
	maxFile = 1 << 30
	// reserved is the room that a download leaves on the disk, in bytes. The store and etcd may share the disk, and
	// stop when it is full.
	reserved = 256 << 20
	// idleTimeout is how long a media host may send nothing.
	idleTimeout = 30 * time.Second
	keyKind     = "WhatsApp History Keys" // HKDF info, as for whatsmeow's MediaHistory
	macSize     = 10                      // bytes of the MAC after the ciphertext
)

// ErrGone means that a piece is no longer available, or isn't what the phone announced.
var ErrGone = errors.New("the piece is not to be had")

// Download returns a piece, decrypted but still compressed, once it is complete and matches the announcement. It tries
// the hosts in turn. Until the result is closed, the piece takes room on the disk of dir, in a file without a name, so
// that a process that dies leaves nothing behind.
func Download(
	ctx context.Context, client *http.Client, hosts []string, piece *waE2E.HistorySyncNotification, dir string,
) (io.ReadCloser, error) {
	if !strings.HasPrefix(piece.GetDirectPath(), "/") || len(piece.GetFileEncSHA256()) != sha256.Size || len(piece.GetMediaKey()) == 0 {
		return nil, fmt.Errorf("%w: its announcement says not where it is", ErrGone)
	}
	err := errors.New("WhatsApp names no media hosts")
	for _, host := range hosts {
		var f *file
		if f, err = fetch(ctx, client, host, piece, dir); err == nil {
			if err = f.check(ctx, piece); err == nil {
				return f, nil
			}
			_ = f.Close()
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, err
}

// file is a downloaded piece.
type file struct {
	spool *os.File
	size  int64     // of the ciphertext
	keys  []byte    // IV, cipher key and MAC key
	plain io.Reader // decrypted content; nil until the piece has been checked
}

// Read reads the decrypted piece.
func (f *file) Read(p []byte) (int, error) { return f.plain.Read(p) }

// Close frees the disk space.
func (f *file) Close() error { return f.spool.Close() }

// fetch downloads the encrypted piece from one host.
func fetch(ctx context.Context, client *http.Client, host string, piece *waE2E.HistorySyncNotification, dir string) (_ *file, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	hash := base64.URLEncoding.EncodeToString(piece.GetFileEncSHA256())
	where := "https://" + host + piece.GetDirectPath() + "&hash=" + hash + "&mms-type=md-msg-hist&__wa-mms="
	ask, err := http.NewRequestWithContext(ctx, http.MethodGet, where, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: its path is none", ErrGone)
	}
	ask.Header.Set("Origin", socket.Origin)
	ask.Header.Set("Referer", socket.Origin+"/")
	answer, err := client.Do(ask)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	switch answer.StatusCode {
	case http.StatusOK:
	case http.StatusForbidden, http.StatusNotFound, http.StatusGone:
		return nil, fmt.Errorf("%w: %s answers %s", ErrGone, host, answer.Status)
	default:
		return nil, fmt.Errorf("%s answers %s", host, answer.Status)
	}
	spool, err := os.CreateTemp(dir, "history-*")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = spool.Close()
		}
	}()
	if err := os.Remove(spool.Name()); err != nil {
		return nil, err
	}
	dir = filepath.Dir(spool.Name())
	most := int64(maxFile)
	if free, err := freeBytes(dir); err == nil { // try anyway if the file system doesn't know
		most = min(most, free-reserved)
	}
	noRoom := fmt.Errorf("the disk of %s has no room for it: %d MB are to stay free", dir, reserved>>20)
	if most < 0 || most < min(answer.ContentLength, maxFile) {
		return nil, noRoom
	}
	silent := time.AfterFunc(idleTimeout, func() { cancel(fmt.Errorf("%s has sent nothing for %v", host, idleTimeout)) })
	defer silent.Stop()
	sum := sha256.New()
	body := io.TeeReader(io.LimitReader(answer.Body, most+1), progress(func() { silent.Reset(idleTimeout) }))
	size, err := io.Copy(io.MultiWriter(spool, sum), body)
	switch {
	case err != nil:
		return nil, errors.Join(context.Cause(ctx), err)
	case size > most && most < maxFile:
		return nil, noRoom
	case size > maxFile:
		return nil, fmt.Errorf("%w: it has more than %d bytes", ErrGone, maxFile)
	case string(sum.Sum(nil)) != string(piece.GetFileEncSHA256()):
		return nil, fmt.Errorf("%s has sent another file", host)
	case size <= macSize:
		return nil, fmt.Errorf("%w: it is too short", ErrGone)
	}
	keys, err := hkdf.Key(sha256.New, piece.GetMediaKey(), nil, keyKind, 112)
	return &file{spool: spool, size: size - macSize, keys: keys}, err
}

// freeBytes returns the free space on a directory's disk. Tests replace it.
var freeBytes = func(dir string) (int64, error) {
	var s syscall.Statfs_t
	err := syscall.Statfs(dir, &s)
	return int64(s.Bavail) * int64(s.Bsize), err
}

// progress is an io.Writer that calls a function for each write.
type progress func()

func (p progress) Write(b []byte) (int, error) { p(); return len(b), nil }

// check verifies the MAC and the hash of the piece, and makes it readable until ctx ends.
func (f *file) check(ctx context.Context, piece *waE2E.HistorySyncNotification) error {
	mac := hmac.New(sha256.New, f.keys[48:80])
	mac.Write(f.keys[:16])
	if _, err := io.Copy(mac, until{ctx, io.NewSectionReader(f.spool, 0, f.size)}); err != nil {
		return err
	}
	said := make([]byte, macSize)
	if _, err := f.spool.ReadAt(said, f.size); err != nil {
		return err
	}
	if !hmac.Equal(said, mac.Sum(nil)[:macSize]) {
		return fmt.Errorf("%w: its MAC is wrong", ErrGone)
	}
	plain, err := f.decrypted(ctx)
	if err != nil {
		return err
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, plain); err != nil {
		return err
	}
	if string(sum.Sum(nil)) != string(piece.GetFileSHA256()) {
		return fmt.Errorf("%w: its hash is wrong", ErrGone)
	}
	f.plain, err = f.decrypted(ctx)
	return err
}

// decrypted returns a reader from the start of the piece.
func (f *file) decrypted(ctx context.Context) (io.Reader, error) {
	if f.size%aes.BlockSize != 0 {
		return nil, fmt.Errorf("%w: it has no whole blocks", ErrGone)
	}
	block, err := aes.NewCipher(f.keys[16:48])
	if err != nil {
		return nil, err
	}
	return &decrypter{
		in:   bufio.NewReaderSize(until{ctx, io.NewSectionReader(f.spool, 0, f.size)}, 64<<10),
		mode: cipher.NewCBCDecrypter(block, f.keys[:16]), left: f.size,
	}, nil
}

// decrypter decrypts its input and removes the padding.
type decrypter struct {
	in   io.Reader
	mode cipher.BlockMode
	left int64  // bytes still to read
	page []byte // decrypted but not yet returned
	room [32 << 10]byte
}

func (d *decrypter) Read(p []byte) (int, error) {
	for len(d.page) == 0 {
		if d.left == 0 {
			return 0, io.EOF
		}
		page := d.room[:min(d.left, int64(len(d.room)))]
		if _, err := io.ReadFull(d.in, page); err != nil {
			return 0, err
		}
		d.left -= int64(len(page))
		d.mode.CryptBlocks(page, page)
		if d.left == 0 {
			padding := int(page[len(page)-1])
			if padding == 0 || padding > aes.BlockSize {
				return 0, fmt.Errorf("%w: its padding is wrong", ErrGone)
			}
			page = page[:len(page)-padding]
		}
		d.page = page
	}
	n := copy(p, d.page)
	d.page = d.page[n:]
	return n, nil
}
