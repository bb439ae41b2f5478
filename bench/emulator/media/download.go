package media

import (
	"encoding/base64"
	"errors"
	"net/http"
	"strings"
	"time"
)

// download serves a file or a range of it. It responds with 403 if the path's signature is invalid or expired, 410 if
// the file was deleted, and 404 if it never existed.
func (h *Hosts) download(rec *recorder, r *http.Request) {
	h.mu.Lock()
	before := h.before
	h.mu.Unlock()
	if before != nil && !before(rec) {
		return
	}
	file, err := h.Open(r.URL.RequestURI())
	size := int64(0)
	if err == nil {
		defer file.Close()
		if stat, err := file.Stat(); err == nil {
			size = stat.Size()
		}
	}
	f := h.Fault(r.Host, http.MethodGet, size)
	switch q := r.URL.Query(); {
	case f != nil && f.Status != 0:
		writeFault(rec, f)
	case errors.Is(err, ErrExpired):
		http.Error(rec, "URL signature mismatch or expired", http.StatusForbidden)
	case errors.Is(err, ErrDropped):
		http.Error(rec, err.Error(), http.StatusGone)
	case err != nil:
		http.Error(rec, err.Error(), http.StatusNotFound)
	case q.Get("hash") != "" && !hashMatches(q.Get("hash"), r.PathValue("name")): // empty for the unencrypted file of a channel
		http.Error(rec, "bad hash", http.StatusBadRequest)
	default:
		rec.Header().Set("Content-Type", "application/octet-stream")
		http.ServeContent(rec, r, "", time.Time{}, withFault(r, f, &countingReader{file, rec}, size))
	}
}

// hashMatches reports whether a base64url hash belongs to the file with the given name.
func hashMatches(encoded, name string) bool {
	hash, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(encoded, "="))
	return err == nil && len(hash) >= 12 && strings.HasPrefix(name, stem(hash))
}

// remove deletes a file at its owner's request. Clients do this for history chunks.
func (h *Hosts) remove(rec *recorder, r *http.Request) {
	q := r.URL.Query()
	path, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(q.Get("d_md"), "="))
	name := string(path[strings.LastIndexByte(string(path), '/')+1:])
	switch f := h.Fault(r.Host, r.Method, 0); {
	case f != nil && f.Status != 0:
		writeFault(rec, f)
	case !h.validAuth(q.Get("auth")):
		writeError(rec, http.StatusUnauthorized, "AUTH", "auth is wrong or has ended")
	case q.Has("e_handle") && q.Get("e_handle") != h.ChunkHandle(r.Header.Get("Companion_User_Secret")): // the real response is unknown
		writeError(rec, http.StatusForbidden, "AUTH", "the nonce doesn't match the handle")
	case err != nil || !hashMatches(r.PathValue("token"), name):
		writeError(rec, http.StatusNotFound, "PATH", "no such file")
	default:
		h.Drop(string(path))
		rec.WriteHeader(http.StatusOK)
	}
}
