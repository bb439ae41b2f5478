package conn

import (
	"context"
	"errors"
	"net/http"
	"time"
)

const (
	// maxBlob is the size of the largest app state file that whatsmeow may download, in bytes. It reads the file into memory.
	// A contact takes about 200 bytes. The texts of codes.AppStateTooLarge state the limit.
	maxBlob = 16 << 20
	// BlobTimeout limits one attempt to download such a file. The largest needs about 2 Mbit/s.
	BlobTimeout = time.Minute
)

// blobClient returns the HTTP client with which whatsmeow downloads app state files. whatsmeow holds its app state lock during a download,
// and after linking it uses a context that never ends. Without the client's limits, one stalled download would block all later changes.
func (c *Conn) blobClient() *http.Client {
	return &http.Client{
		Transport: blobTransport{next: c.HTTP.Transport, session: c.ctx},
		Timeout:   c.Node.BlobTimeout.Or(BlobTimeout),
	}
}

type mediaNonceKey struct{}

// WithMediaNonce returns a context with which DeleteMedia sends the device's companionMetaNonce. whatsmeow takes that from a field of the
// device, which can't be set safely while its goroutines save the device.
func WithMediaNonce(ctx context.Context, nonce string) context.Context {
	return context.WithValue(ctx, mediaNonceKey{}, nonce)
}

// blobTransport limits the size of responses, and cancels requests when the session ends.
type blobTransport struct {
	next    http.RoundTripper
	session context.Context
}

// RoundTrip sends a request. After the session's end it returns context.Canceled, which is the one error that whatsmeow doesn't retry.
func (b blobTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.session.Err() != nil {
		return nil, context.Canceled
	}

	ctx, cancel := context.WithCancel(r.Context())
	stop := context.AfterFunc(b.session, cancel)
	context.AfterFunc(ctx, func() { stop() }) // the client's timeout ends ctx at the latest

	r = r.Clone(ctx)
	if nonce, ok := ctx.Value(mediaNonceKey{}).(string); ok {
		r.Header.Set("Companion_User_Secret", nonce)
	}
	resp, err := b.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}

	limit := int64(maxBlob + 1024) // the file is encrypted and has a MAC
	if resp.ContentLength > limit {
		limit = 0 // fail at the first byte; whatsmeow would retry an error of the request itself
	}
	resp.Body = http.MaxBytesReader(nil, resp.Body, limit)
	return resp, nil
}

// IsBlobTooLarge reports whether a fetch of app state has failed because a file exceeds the limit.
func IsBlobTooLarge(err error) bool {
	_, ok := errors.AsType[*http.MaxBytesError](err)
	return ok
}
