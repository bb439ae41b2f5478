package media

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"session-manager/bench/emulator/fault"
)

// grace is how long an upload may continue after a new upload of the same file has started, so that data in flight
// still arrives.
const grace = time.Second

// upload is an upload in flight.
type upload struct {
	done chan struct{}
	conn *http.ResponseController
}

// upload receives a file or its remainder, or reports the progress of an earlier upload. The token is the hash of the
// whole file.
func (h *Hosts) upload(rec *recorder, r *http.Request) {
	q, bucket := r.URL.Query(), uploadBucket(r)
	hash, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(r.PathValue("token"), "="))
	f := h.Fault(r.Host, r.Method, r.ContentLength)
	body := &countingReader{http.MaxBytesReader(rec, r.Body, MaxSize), rec}
	faulted, allowed := f != nil && f.Status != 0, h.validAuth(q.Get("auth"))
	known := bucket != "" && err == nil && len(hash) == sha256.Size && q.Get("token") == r.PathValue("token")
	if faulted || !allowed || !known {
		_, _ = io.Copy(io.Discard, body) // a client that is still writing wouldn't read the response
		switch {
		case faulted:
			writeFault(rec, f)
		case !allowed:
			writeError(rec, http.StatusUnauthorized, "AUTH", "auth is wrong or has ended")
		default:
			writeError(rec, http.StatusNotFound, "PATH", "no such kind, or no token")
		}
		return
	}
	defer h.lockFile(stem(hash), rec)()
	dir, err := h.mediaDir()
	if err != nil {
		writeError(rec, http.StatusInsufficientStorage, "DISK", err.Error())
		return
	}
	part := filepath.Join(dir, stem(hash)+partSuffix)
	if q.Get("resume") == "1" {
		h.writeProgress(rec, bucket, hash, part)
		return
	}
	name, err := h.receive(part, q.Get("file_offset"), hash, withFault(r, f, body, r.ContentLength))
	var tooLarge *http.MaxBytesError
	switch {
	case err == nil && f != nil && f.Effect == fault.Stall:
		rec.status = 0
		<-r.Context().Done() // canceled when the client disconnects, now that the body is read
		panic(http.ErrAbortHandler)
	case errors.As(err, &tooLarge):
		writeError(rec, http.StatusRequestEntityTooLarge, "TOO_LARGE", err.Error())
	case errors.Is(err, errOffset):
		writeError(rec, http.StatusBadRequest, "BAD_OFFSET", err.Error())
	case errors.Is(err, errHash):
		writeError(rec, http.StatusBadRequest, "BAD_CHECKSUM", "Hash mismatch")
	case err != nil:
		rec.status = 0
		panic(http.ErrAbortHandler) // the connection is gone
	default:
		writeJSON(rec, http.StatusOK, h.location(h.directPath(bucket, name), hash))
	}
}

// channelPrefix starts the media kinds and the buckets of the unencrypted files of channels.
const channelPrefix = "newsletter-"

// uploadBucket returns the bucket for an upload, or "" if its kind is unknown or doesn't belong to its route.
func uploadBucket(r *http.Request) string {
	kind, forChannel := strings.CutPrefix(r.PathValue("kind"), channelPrefix)
	switch {
	case buckets[kind] == "", forChannel != strings.HasPrefix(r.URL.Path, "/newsletter/"):
		return ""
	case forChannel:
		return channelPrefix + buckets[kind]
	}
	return buckets[kind]
}

// IsChannelPath reports whether a direct path is that of a file that was uploaded for a channel.
func IsChannelPath(directPath string) bool { return strings.HasPrefix(directPath, "/v/"+channelPrefix) }

// Handle returns the handle of the upload with a hash. A post in a channel must name it.
func Handle(hash []byte) string { return base64.RawURLEncoding.EncodeToString(hash) }

// lockFile serializes the uploads of one file. The caller must call unlock when its upload ends.
func (h *Hosts) lockFile(file string, rec *recorder) (unlock func()) {
	own := &upload{make(chan struct{}), http.NewResponseController(rec)}
	for {
		h.mu.Lock()
		other := h.running[file]
		if other == nil {
			h.running[file] = own
			h.mu.Unlock()
			break
		}
		h.mu.Unlock()
		select {
		case <-other.done:
		case <-time.After(grace):
			_ = other.conn.SetReadDeadline(time.Now())
			<-other.done
		}
	}
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.running, file)
		close(own.done)
	}
}

var (
	errOffset = errors.New("so much of the file is not there")
	errHash   = errors.New("the token is not the hash of the file")
)

// receive appends body to the partial file at offset, verifies the hash and returns the file's name. It keeps the
// partial file if the body is interrupted.
func (h *Hosts) receive(part, offset string, hash []byte, body io.Reader) (name string, err error) {
	f, err := os.OpenFile(part, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return "", err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return "", err
	}
	from, err := strconv.ParseInt("0"+offset, 10, 64)
	if err != nil || from > size {
		return "", errOffset
	}
	if err = f.Truncate(from); err != nil {
		return "", err
	}
	if _, err = f.Seek(from, io.SeekStart); err != nil {
		return "", err
	}
	if _, err = io.Copy(f, body); err != nil {
		return "", err
	}
	sum := sha256.New()
	if _, err = f.Seek(0, io.SeekStart); err != nil {
		return "", err
	}
	if _, err = io.Copy(sum, f); err != nil {
		return "", err
	}
	if !slices.Equal(sum.Sum(nil), hash) {
		return "", errors.Join(errHash, os.Remove(part))
	}
	name = h.name(stem(hash))
	return name, os.Rename(part, filepath.Join(filepath.Dir(part), name))
}

// writeProgress responds with how much of a file has been uploaded.
func (h *Hosts) writeProgress(rec *recorder, bucket string, hash []byte, part string) {
	whole, _ := filepath.Glob(strings.TrimSuffix(part, partSuffix) + "*_n.enc")
	if len(whole) > 0 {
		complete := h.location(h.directPath(bucket, filepath.Base(slices.Max(whole))), hash)
		complete["resume"] = "complete"
		writeJSON(rec, http.StatusOK, complete)
		return
	}
	size := int64(0)
	if stat, err := os.Stat(part); err == nil {
		size = stat.Size()
	}
	writeJSON(rec, http.StatusOK, map[string]string{"resume": strconv.FormatInt(size, 10)})
}

// location returns the response to a completed upload. Its URL doesn't depend on the host name that the sender used.
func (h *Hosts) location(path string, hash []byte) map[string]string {
	return map[string]string{
		"url": h.URL(path) + "&mms3=true", "direct_path": path,
		"handle": Handle(hash), "object_id": strconv.FormatUint(uint64(binary.BigEndian.Uint32(hash)), 10),
	}
}

func writeError(rec *recorder, status int, kind, message string) {
	writeJSON(rec, status, map[string]any{"debug_info": map[string]any{"retriable": false, "type": kind, "message": message}})
}

func writeJSON(rec *recorder, status int, body any) {
	rec.Header().Set("Content-Type", "application/json")
	rec.WriteHeader(status)
	_ = json.NewEncoder(rec).Encode(body) // fails only if the client has disconnected
}
