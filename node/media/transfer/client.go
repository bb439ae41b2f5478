package transfer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// Client uploads files to media hosts and downloads them.
type Client struct {
	HTTP   *http.Client  // its Timeout must be 0, since it would end long transfers
	Stall  time.Duration // how long a request may make no progress before it is canceled; 0: one minute
	Limit  int64         // maximum size of a download in bytes; 0: unlimited
	Rounds int           // how many times a download tries each host; 0: maxRounds

	pause time.Duration // base delay before all hosts are retried; 0: one second
}

// maxRounds is how many times each host is tried.
const maxRounds = 3

// wait sleeps before another round over the hosts, longer each time. It fails if there are no hosts.
func (c *Client) wait(ctx context.Context, round int, hosts []string) error {
	if len(hosts) == 0 {
		return &Unavailable{}
	}
	if round == 0 {
		return nil
	}
	pause := c.pause
	if pause == 0 {
		pause = time.Second
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pause * time.Duration(round*round)):
		return nil
	}
}

var errStalled = errors.New("the transfer stalled")

// Do sends a request without a body to any host, and cancels it if it stalls. The caller must close the response body.
func (c *Client) Do(r *http.Request) (*http.Response, error) { return c.do(r, nil) }

// do sends a request with an optional body, and cancels it if it stalls. The caller must close the response body.
func (c *Client) do(r *http.Request, body func() io.Reader) (*http.Response, error) {
	limit := c.Stall
	if limit == 0 {
		limit = time.Minute
	}
	ctx, cancel := context.WithCancelCause(r.Context())
	timer := time.AfterFunc(limit, func() { cancel(errStalled) })
	onProgress := func() { timer.Reset(limit) }
	end := func() { timer.Stop(); cancel(nil) }

	r = r.WithContext(ctx)
	if body != nil {
		r.GetBody = func() (io.ReadCloser, error) {
			return progressReader{body(), ctx, onProgress, func() error { return nil }}, nil
		}
		r.Body, _ = r.GetBody()
	}
	res, err := c.HTTP.Do(r)
	if err != nil {
		err = causeOr(ctx, err)
		end()
		return nil, err
	}
	from := res.Body
	res.Body = progressReader{from, ctx, onProgress, func() error { defer end(); return from.Close() }}
	return res, nil
}

// causeOr returns the context's cause if it has ended, and err otherwise.
func causeOr(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// progressReader is a body that reports each successful read.
type progressReader struct {
	io.Reader
	ctx        context.Context
	onProgress func()
	close      func() error
}

func (r progressReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if n > 0 {
		r.onProgress()
	}
	if err != nil && !errors.Is(err, io.EOF) {
		err = causeOr(r.ctx, err)
	}
	return n, err
}

func (r progressReader) Close() error { return r.close() }
