package conn

import (
	"context"
	"net/http"
	"time"
)

const (
	// maxBlob is the size of the largest app state file that whatsmeow may download, in bytes. It reads the file into memory.
	maxBlob = 4 << 20
	// BlobTimeout limits one attempt to download such a file. It allows for about 1 Mbit/s.
	BlobTimeout = 30 * time.Second
)

// blobClient returns the HTTP client with which whatsmeow downloads app state files. whatsmeow holds its app state lock during a download,
// and after linking it uses a context that never ends. Without the client's limits, one stalled download would block all later changes.
func (c *Conn) blobClient() *http.Client {
	return &http.Client{
		Transport: blobTransport{next: c.HTTP.Transport, session: c.ctx},
		Timeout:   c.Node.BlobTimeout.Or(BlobTimeout),
	}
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

	resp, err := b.next.RoundTrip(r.WithContext(ctx))
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxBlob+1024) // the file is encrypted and has a MAC
	}
	return resp, err
}
