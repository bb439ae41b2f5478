package history

import (
	"context"
	"crypto/sha256"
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

	"session-manager/node/media/transfer"
)

const (
	// maxDownloads is how many chunks a node downloads concurrently. An account downloads one at a time, so its slow proxy delays no others.
	maxDownloads = 4
	// maxFile limits the size of a chunk, in bytes. The download needs that much disk space.
	maxFile = 1 << 30
	// diskReserve is the disk space that a download leaves free, in bytes. The store and etcd may share the disk, and
	// stop when it is full.
	diskReserve = 256 << 20
	// idleTimeout is how long a media host may send nothing.
	idleTimeout = 30 * time.Second
)

// ErrGone means that a chunk is no longer available, or isn't what the phone announced.
var ErrGone = errors.New("history chunk is unavailable")

// Download returns a chunk, decrypted but still compressed, once it is complete and matches the announcement. Until the
// result is closed, the chunk occupies an unlinked file in dir, so a crash leaves nothing behind.
func Download(
	ctx context.Context, client *http.Client, hosts []string, chunk *waE2E.HistorySyncNotification, dir string,
) (io.ReadCloser, error) {
	if !strings.HasPrefix(chunk.GetDirectPath(), "/") || len(chunk.GetFileEncSHA256()) != sha256.Size || len(chunk.GetMediaKey()) == 0 {
		return nil, fmt.Errorf("%w: the announcement has no valid location", ErrGone)
	}
	f, err := os.CreateTemp(dir, "history-*")
	if err != nil {
		return nil, err
	}
	if err = os.Remove(f.Name()); err == nil {
		err = downloadTo(ctx, client, hosts, chunk, f)
	}
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil // still at offset 0, because package transfer uses WriteAt
}

// downloadTo writes a chunk to f. It tries each host once, even after another one has lost the chunk. It doesn't wait for a host to
// recover, because it would keep a download slot from other accounts; the Importer retries later.
func downloadTo(ctx context.Context, client *http.Client, hosts []string, chunk *waE2E.HistorySyncNotification, f *os.File) error {
	dir, space := filepath.Dir(f.Name()), int64(maxFile)
	if free, err := freeBytes(dir); err == nil { // try anyway if the free space is unknown
		space = min(space, (free-diskReserve)/maxDownloads)
	}
	errNoSpace := fmt.Errorf("not enough disk space in %s: %d MB must stay free", dir, diskReserve>>20)
	if space <= transfer.Overhead {
		return errNoSpace
	}
	downloader := transfer.Client{HTTP: client, Stall: idleTimeout, Limit: space - transfer.Overhead, Rounds: 1}
	file := transfer.File{
		Kind: transfer.History, DirectPath: chunk.GetDirectPath(), Key: chunk.GetMediaKey(),
		SHA256: chunk.GetFileSHA256(), EncSHA256: chunk.GetFileEncSHA256(),
	}
	err := errors.New("WhatsApp returned no media hosts")
	for _, host := range hosts {
		if err = downloader.Download(ctx, []string{host}, file, f); err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	switch _, isTemporary := errors.AsType[*transfer.Unavailable](err); {
	case isTemporary:
		return err
	case errors.Is(err, transfer.ErrTooLarge) && space < maxFile:
		return errNoSpace
	case errors.Is(err, transfer.ErrTooLarge), errors.Is(err, transfer.ErrGone), errors.Is(err, transfer.ErrDamaged):
		return fmt.Errorf("%w: %w", ErrGone, err)
	}
	return err
}

// freeBytes returns the free space on a directory's disk. Tests replace it.
var freeBytes = func(dir string) (int64, error) {
	var s syscall.Statfs_t
	err := syscall.Statfs(dir, &s)
	return int64(s.Bavail) * int64(s.Bsize), err
}
