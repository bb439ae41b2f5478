package call

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/media/cpulimit"
)

// attachedPath is the path prefix of a forwarded request that carries a file.
const attachedPath = "/attached"

// attachmentHeader is the first line of such a request's body. The caller's own body follows, and then the file.
type attachmentHeader struct {
	BodySize int          `json:"said"` // length of the caller's body in bytes
	File     account.File `json:"file"`

	Disposition []byte `json:"disposition,omitempty"` // File.Disposition, which may not be UTF-8
}

// maxAttachmentHeader limits the length of the first line, in bytes.
const maxAttachmentHeader = 64 << 10

// Attach adds the body and the file of req to r, which must come from HTTPRequest.
func (req *Request) Attach(r *http.Request) error {
	head, err := json.Marshal(attachmentHeader{len(req.Body), *req.File, []byte(req.File.Disposition)})
	if err != nil {
		return err
	}
	head = append(head, '\n')
	r.URL.Path = attachedPath + r.URL.Path
	r.ContentLength = int64(len(head)+len(req.Body)) + req.File.Size
	r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(head), bytes.NewReader(req.Body),
		io.NewSectionReader(req.File.Content, 0, req.File.Size)))
	return nil
}

// IsAttached reports whether a forwarded request carries a file. If so, it removes the prefix from the request's path.
func IsAttached(r *http.Request) bool {
	path, ok := strings.CutPrefix(r.URL.Path, attachedPath)
	if ok {
		r.URL.Path = path
	}
	return ok
}

var errTruncated = errors.New("the request is truncated")

// ReadAttached reads a body written by Attach. It accepts up to limit bytes for req.Body, and copies the file to to.
func (req *Request) ReadAttached(from io.Reader, limit int, to interface {
	io.Writer
	io.ReaderAt
}) error {
	in := bufio.NewReaderSize(from, maxAttachmentHeader)
	line, err := in.ReadSlice('\n')
	if err != nil {
		return fmt.Errorf("%w: %v", errTruncated, err)
	}
	var head attachmentHeader
	if err := json.Unmarshal(line, &head); err != nil || head.BodySize < 0 || head.BodySize > limit {
		return fmt.Errorf("%w: its first line is %.100q", errTruncated, line)
	}
	req.Body = make([]byte, head.BodySize)
	if _, err := io.ReadFull(in, req.Body); err != nil {
		return fmt.Errorf("%w: %v", errTruncated, err)
	}
	if _, err := io.CopyN(cpulimit.Writer(req.Holder(), to), in, head.File.Size); errors.Is(err, io.EOF) {
		return errTruncated
	} else if err != nil {
		return err
	}
	req.File = &head.File
	req.File.Content, req.File.Disposition = to, string(head.Disposition)
	return nil
}
