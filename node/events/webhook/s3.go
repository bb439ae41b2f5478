package webhook

import (
	"cmp"
	"context"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/minio/minio-go/v7/pkg/s3utils"
	"github.com/minio/minio-go/v7/pkg/signer"

	"session-manager/node/account"
	filetype "session-manager/node/media/inspect"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

const (
	// minUploadRate is the number of bytes for which an upload gets one more second.
	minUploadRate = 128 << 10
	// testObject is the object that a test writes. It is no valid name for a bucket, which a URL without one would otherwise create.
	testObject = "_test.txt"
)

// errUnreadable replaces errors of the database and the disk, whose details are only for the operator.
var errUnreadable = errors.New("the node couldn't read the message or its file")

// Files gives access to the files of the accounts that this node owns.
type Files interface {
	// IsDeletedAt reports whether the message with a sequence number was deleted for everyone.
	IsDeletedAt(ctx context.Context, c ownership.Cliente, sequence int64) (bool, error)
	// Fetch downloads and verifies the file of a message. If WhatsApp has dropped the file, Fetch asks the phone for it.
	Fetch(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
}

// s3Target copies the files of messages to a bucket. Each takes one PUT, which S3 stores completely or not at all.
type s3Target struct{}

func (s3Target) wants(_ *hook, e *account.Event) bool {
	m := message.Parse(*e)
	return m.Media != nil && !m.ViewOnce
}

// keepsOrder is true so that each file becomes a delivery, and a slow one delays no other chat.
func (s3Target) keepsOrder() bool { return true }

func (s3Target) test(ctx context.Context, d *Dispatcher, r request, _ string) result {
	text := strings.NewReader("session-manager: webhook.test\n")
	file := &account.ReceivedFile{ReaderAt: text, Size: text.Size(), Mimetype: "text/plain", Filename: testObject}
	res := d.putObject(ctx, r, testObject, file)

	// Some write-once buckets refuse an overwrite as they refuse a wrong key. Only a new name tells the two apart.
	if res.status == http.StatusForbidden || res.status == http.StatusConflict {
		return d.putObject(ctx, r, "_test-"+rand.Text()+".txt", file)
	}
	return res
}

func (s3Target) deliver(ctx context.Context, d *Dispatcher, r request) result {
	m := message.Parse(*r.event)
	isDeleted, err := d.files.IsDeletedAt(ctx, r.cliente, r.event.Sequence)
	switch {
	case err != nil:
		return d.fileFailure(ctx, r, err)
	case isDeleted, m.Media == nil: // an erasure may have emptied the event while it waited
		return result{outcome: done, status: http.StatusNoContent}
	}

	file, err := d.files.Fetch(ctx, r.cliente, account.FileRef{MessageID: m.ID, Sender: m.From, Chat: m.Chat})
	if err != nil {
		return d.fileFailure(ctx, r, err)
	}
	defer file.Close()

	return d.putObject(ctx, r, objectName(r.cliente, m), file)
}

// objectName returns the name of a message's object below the webhook's URL. Senders choose message IDs and file names, so it has neither.
func objectName(c ownership.Cliente, m *message.Stored) string {
	extension := cmp.Or(path.Ext(filetype.DownloadName("file", m.Media.Mimetype)), ".bin")
	return strings.Join([]string{c.String(), url.PathEscape(m.Chat), url.PathEscape(m.From), m.Entry.ID + extension}, "/")
}

// fileFailure returns the result for a file that couldn't be read. That says nothing about the bucket.
func (d *Dispatcher) fileFailure(ctx context.Context, r request, err error) result {
	res := result{outcome: unavailable, err: err, onlyThisChat: true}
	switch {
	case ctx.Err() != nil:
		res.err = ctx.Err()
	case errors.Is(err, account.ErrFileGone), errors.Is(err, account.ErrFileTooLarge):
		res.outcome = rejected
		res.isFinal = true
	case errors.Is(err, account.ErrFetchFailed), errors.Is(err, account.ErrPhoneOffline), errors.Is(err, account.ErrNoFile):
		res.outcome = rejected // the chat's later files then pass this one
	case errors.Is(err, account.ErrMediaBusy): // its text names the cause
	default:
		d.throttle.Log(d.log, slog.LevelWarn, "reading a file for a bucket failed", err, "webhook", r.hook.ID, "cliente", r.cliente)
		res.err = errUnreadable
	}
	return res
}

// putObject uploads a file. A repeated upload does no harm, so a failure counts as an attempt only if the file may be its cause.
func (d *Dispatcher) putObject(ctx context.Context, r request, name string, file *account.ReceivedFile) result {
	upload, err := r.hook.newUpload(ctx, name, file)
	if err != nil {
		return d.fileFailure(ctx, r, err)
	}

	extended := *r.hook
	extended.Timeout = int(r.hook.timeout(d.timing).Seconds()) + int(file.Size/minUploadRate)
	res := d.send(ctx, &extended, upload)
	if objectExists(upload, res) { // an earlier attempt has stored it
		return result{outcome: done, status: http.StatusNoContent}
	}

	blamesFile := res.status == http.StatusBadRequest || res.status == http.StatusRequestEntityTooLarge || r.tries >= serverErrorTries
	if res.outcome == rejected && !blamesFile {
		res.outcome = unavailable
	}
	return res
}

// newUpload returns the signed request that stores a file. Its checksums make the bucket reject a damaged copy.
func (h *hook) newUpload(ctx context.Context, name string, file *account.ReceivedFile) (*http.Request, error) {
	shaSum := sha256.New()
	md5Sum := md5.New() // a bucket with Object Lock requires it
	if _, err := io.Copy(io.MultiWriter(shaSum, md5Sum), io.NewSectionReader(file, 0, file.Size)); err != nil {
		return nil, err
	}

	upload, err := h.newRequest(ctx, http.MethodPut, nil)
	if err != nil {
		return nil, err
	}
	upload.URL.Path = strings.TrimRight(upload.URL.Path, "/") + "/" + name
	upload.URL.RawPath = s3utils.EncodePath(upload.URL.Path)
	if file.Size > 0 { // an empty body would be sent in chunks, which S3 rejects
		upload.Body = io.NopCloser(io.NewSectionReader(file, 0, file.Size))
		upload.ContentLength = file.Size
	}

	mimetype, _, _ := mime.ParseMediaType(file.Mimetype)
	if !strings.Contains(mimetype, "/") || len(mimetype) > maxName {
		mimetype = "application/octet-stream"
	}
	upload.Header.Set("Content-Type", mimetype)
	upload.Header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": file.Filename}))
	upload.Header.Set("Content-Md5", base64.StdEncoding.EncodeToString(md5Sum.Sum(nil)))
	upload.Header.Set("X-Amz-Content-Sha256", hex.EncodeToString(shaSum.Sum(nil)))

	region := cmp.Or(h.S3.Region, amazonRegion(h.URL), "us-east-1")
	return signer.SignV4(*upload, h.S3.KeyID, h.S3.Secret, "", region), nil
}
