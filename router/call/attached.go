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

// attachedPath begins the path of a request by which a node passes on a call with a file. Releases that can't take one know no such route.
const attachedPath = "/attached"

// parts are the first line of such a request's body. What a caller said follows, and then the file.
type parts struct {
	Said int          `json:"said"` // bytes
	File account.File `json:"file"`

	Disposition []byte `json:"disposition,omitempty"` // File.Disposition, which may not be UTF-8
}

// maxParts is how many bytes that line has at most.
const maxParts = 64 << 10

// Attach makes r, which Request has returned, the request of a call that has a file.
func (q *Call) Attach(r *http.Request) error {
	head, err := json.Marshal(parts{len(q.Body), *q.File, []byte(q.File.Disposition)})
	if err != nil {
		return err
	}
	head = append(head, '\n')
	r.URL.Path = attachedPath + r.URL.Path
	r.ContentLength = int64(len(head)+len(q.Body)) + q.File.Size
	r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(head), bytes.NewReader(q.Body), io.NewSectionReader(q.File.Content, 0, q.File.Size)))
	return nil
}

// IsAttached reports whether another node's request is that of a call with a file, and makes its path the call's.
func IsAttached(r *http.Request) bool {
	path, ok := strings.CutPrefix(r.URL.Path, attachedPath)
	if ok {
		r.URL.Path = path
	}
	return ok
}

var errCutOff = errors.New("the request is cut off")

// ReadAttached reads the body of such a request: limit bytes at most, and a file that is written to.
func (q *Call) ReadAttached(from io.Reader, limit int, to interface {
	io.Writer
	io.ReaderAt
}) error {
	in := bufio.NewReaderSize(from, maxParts)
	line, err := in.ReadSlice('\n')
	if err != nil {
		return fmt.Errorf("%w: %v", errCutOff, err)
	}
	var head parts
	if err := json.Unmarshal(line, &head); err != nil || head.Said < 0 || head.Said > limit {
		return fmt.Errorf("%w: its first line is %.100q", errCutOff, line)
	}
	q.Body = make([]byte, head.Said)
	if _, err := io.ReadFull(in, q.Body); err != nil {
		return fmt.Errorf("%w: %v", errCutOff, err)
	}
	if _, err := io.CopyN(cpulimit.Writer(to), in, head.File.Size); errors.Is(err, io.EOF) {
		return errCutOff
	} else if err != nil {
		return err
	}
	q.File = &head.File
	q.File.Content, q.File.Disposition = to, string(head.Disposition)
	return nil
}
