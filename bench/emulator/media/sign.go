package media

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
)

func (h *Hosts) sign(parts ...string) string {
	mac := hmac.New(sha256.New, h.secret[:])
	mac.Write([]byte(strings.Join(parts, " ")))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

func (h *Hosts) validSignature(signature string, parts ...string) bool {
	return hmac.Equal([]byte(signature), []byte(h.sign(parts...)))
}

// directPath returns a file's signed download path, which includes its expiry.
func (h *Hosts) directPath(bucket, name string) string {
	path, end := "/v/"+bucket+"/"+name, strconv.FormatInt(h.Now().Add(Lifetime).Unix(), 16)
	return path + "?ccb=11-4&oh=01_" + h.sign(path, end) + "&oe=" + end + "&_nc_sid=5e03e0"
}

// validPath reports whether a path has a valid signature and hasn't expired.
func (h *Hosts) validPath(path string, q url.Values) bool {
	end, err := strconv.ParseInt(q.Get("oe"), 16, 64)
	signature, ok := strings.CutPrefix(q.Get("oh"), "01_")
	return err == nil && ok && h.Now().Unix() <= end && h.validSignature(signature, path, q.Get("oe"))
}

// ChunkHandle returns the handle of a history chunk that only a device with this nonce may delete.
func (h *Hosts) ChunkHandle(nonce string) string { return h.sign("handle", nonce) }

// Auth returns a token that authorizes uploads.
func (h *Hosts) Auth() string {
	h.mu.Lock()
	claims := fmt.Sprintf("%d.%d", h.authGeneration, h.Now().Add(AuthLifetime).Unix())
	h.mu.Unlock()
	return claims + "." + h.sign("auth", claims)
}

// Expire invalidates all auth tokens before their expiry, which clients don't expect.
func (h *Hosts) Expire() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.authGeneration++
}

func (h *Hosts) validAuth(auth string) bool {
	parts := strings.Split(auth, ".")
	if len(parts) != 3 || !h.validSignature(parts[2], "auth", parts[0]+"."+parts[1]) {
		return false
	}
	end, err := strconv.ParseInt(parts[1], 10, 64)
	h.mu.Lock()
	defer h.mu.Unlock()
	return err == nil && h.Now().Before(time.Unix(end, 0)) && parts[0] == strconv.Itoa(h.authGeneration)
}
