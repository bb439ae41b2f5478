package transfer

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"go.mau.fi/whatsmeow/util/cbcutil"
)

// EncryptedFile is an encrypted file that is ready for upload.
type EncryptedFile struct {
	file    File // without a path
	content io.ReaderAt
	size    int64
}

// Storage holds an encrypted file during its upload.
type Storage interface {
	io.Writer
	io.ReaderAt
}

// Encrypt encrypts a file in the format of the media hosts. to must stay open as long as the result is used.
func Encrypt(ctx context.Context, kind Kind, plain io.Reader, to Storage) (*EncryptedFile, error) {
	key := make([]byte, 32)
	_, _ = rand.Read(key)
	k, err := deriveKeys(key, kind)
	if err != nil {
		return nil, err
	}
	sum, encSum, length, size, err := cbcutil.EncryptStream(k.cipher, k.iv, k.mac, contextReader{ctx, plain}, to)
	if err != nil {
		return nil, fmt.Errorf("encrypting a file: %w", err)
	}
	return &EncryptedFile{File{Kind: kind, Key: key, SHA256: sum, EncSHA256: encSum, Length: int64(length)}, to, int64(size)}, nil
}

// contextReader is a reader that fails once its context ends.
type contextReader struct {
	ctx context.Context
	io.Reader
}

func (r contextReader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}

// Connection holds the hosts and the authorization that WhatsApp has given an account for uploads.
type Connection struct {
	Auth  string
	Hosts []string // the best one first
}

// Connect returns the account's connection. If renew is true, it must not return a cached one.
type Connect func(ctx context.Context, renew bool) (Connection, error)

// resumeThreshold is the size in bytes from which an upload starts with a resume query, as in WhatsApp Web. A dead host
// or an expired authorization is then detected before any data is sent.
const resumeThreshold = 5 << 20

// Upload sends a file to one of the hosts. The error is ErrTooLarge, *Unavailable, or an error of the context or of
// connect.
func (c *Client) Upload(ctx context.Context, connect Connect, file *EncryptedFile) (File, error) {
	conn, err := connect(ctx, false)
	if err != nil {
		return File{}, fmt.Errorf("requesting media hosts: %w", err)
	}
	var last error
	queryFirst := file.size >= resumeThreshold
	for round := range maxRounds {
		if err := c.wait(ctx, round, conn.Hosts); err != nil {
			return File{}, err
		}
		renewed := false
		for i := 0; i < len(conn.Hosts); i++ {
			u := upload{c, conn.Hosts[i], conn.Auth, file}
			sent, final, err := u.send(ctx, queryFirst)
			if err == nil || final {
				return sent, err
			}
			if ctx.Err() != nil {
				return File{}, ctx.Err()
			}
			last, queryFirst = err, true
			if isUnauthorized(err) && !renewed {
				if conn, err = connect(ctx, true); err != nil {
					return File{}, fmt.Errorf("renewing the upload authorization: %w", err)
				}
				renewed, i = true, -1
			}
		}
	}
	return File{}, last
}

// upload is the upload of a file to one host.
type upload struct {
	*Client
	host, auth string
	*EncryptedFile
}

// uploadResponse is a host's response to an upload or a resume query.
type uploadResponse struct {
	URL        string `json:"url"`
	DirectPath string `json:"direct_path"`
	Handle     string `json:"handle"`
	Resume     string `json:"resume"` // "complete", or the number of bytes received
}

// maxResumes is how many broken connections to one host are tolerated before the next host is tried.
const maxResumes = 20

// send uploads what the host doesn't have yet, and resumes after a broken connection as long as each attempt makes
// progress. final means that no other host should be tried.
func (u upload) send(ctx context.Context, queryFirst bool) (sent File, final bool, err error) {
	offset, broken := int64(0), error(nil)
	for range maxResumes {
		if queryFirst {
			reply, status, err := u.post(ctx, url.Values{"resume": {"1"}}, 0)
			switch {
			case err != nil:
				return File{}, false, err
			case status == http.StatusOK && reply.Resume == "complete" && reply.DirectPath != "" && (reply.Handle != "" || !u.isForChannel()):
				return u.uploadedFile(reply), true, nil
			case rejectsUploads(status):
				return u.rejected(status)
			}
			previous := offset
			if offset, err = strconv.ParseInt(reply.Resume, 10, 64); err != nil || offset < 0 || offset > u.size {
				offset = 0
			}
			if broken != nil && offset <= previous {
				return File{}, false, broken
			}
		}
		query := url.Values{}
		if offset > 0 {
			query.Set("file_offset", strconv.FormatInt(offset, 10))
		}
		reply, status, err := u.post(ctx, query, u.size-offset)
		switch {
		case err != nil && ctx.Err() != nil:
			return File{}, false, err
		case err != nil:
			queryFirst, broken = true, err
		case status == http.StatusOK && reply.DirectPath != "":
			return u.uploadedFile(reply), true, nil
		case status == http.StatusBadRequest && offset > 0: // the host's partial upload doesn't match this file
			queryFirst, offset = false, 0
		default:
			return u.rejected(status)
		}
	}
	return File{}, false, broken
}

// rejectsUploads reports whether the status of a resume query means that an upload would fail too.
func rejectsUploads(status int) bool {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestEntityTooLarge, http.StatusTooManyRequests:
		return true
	}
	return status >= http.StatusInternalServerError
}

// post sends the last bytes of the file, or no body if last is 0.
func (u upload) post(ctx context.Context, query url.Values, last int64) (reply uploadResponse, status int, err error) {
	dir, hash := u.destination()
	token := base64.RawURLEncoding.EncodeToString(hash)
	query.Set("auth", u.auth)
	query.Set("token", token)
	to := url.URL{Scheme: "https", Host: u.host, Path: dir + "/" + token, RawQuery: query.Encode()}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), nil)
	if err != nil {
		return uploadResponse{}, 0, requestError(u.host, err)
	}
	r.Header.Set("Origin", "https://web.whatsapp.com")
	r.Header.Set("Referer", "https://web.whatsapp.com/")
	var body func() io.Reader
	if last > 0 {
		r.ContentLength = last
		body = func() io.Reader { return io.NewSectionReader(u.content, u.size-last, last) }
	}
	res, err := u.do(r, body)
	if err != nil {
		return uploadResponse{}, 0, requestError(u.host, err)
	}
	defer res.Body.Close()
	if res.StatusCode == http.StatusOK {
		if err := json.NewDecoder(io.LimitReader(res.Body, 64<<10)).Decode(&reply); err != nil && last > 0 {
			return uploadResponse{}, 0, &Unavailable{Host: u.host, Status: res.StatusCode, Err: err}
		}
	}
	return reply, res.StatusCode, nil
}

func (u upload) uploadedFile(reply uploadResponse) File {
	f := u.file
	f.URL, f.DirectPath, f.Handle = reply.URL, reply.DirectPath, reply.Handle
	return f
}

func (u upload) rejected(status int) (File, bool, error) {
	if status == http.StatusRequestEntityTooLarge {
		return File{}, true, fmt.Errorf("media host %s returned %d for %d bytes: %w", u.host, status, u.size, ErrTooLarge)
	}
	return File{}, false, &Unavailable{Host: u.host, Status: status}
}
