package transfer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// Client exchanges files with media hosts.
type Client struct {
	HTTP   *http.Client  // its Timeout must be 0, since it would end long transfers
	Stall  time.Duration // how long nothing may move before a request is given up; 0: a minute
	Limit  int64         // bytes that a download may have; 0: any number
	Rounds int           // how often a download tries all hosts; 0: three times

	pause time.Duration // before all hosts are tried again; 0: a second
}

// rounds is how often all hosts are tried.
const rounds = 3

// wait pauses before hosts are asked again, longer each time. Without hosts there is nothing to wait for.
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

var errStalled = errors.New("nothing has moved for too long")

// Do sends a request without a body to any host, and ends it when nothing moves any more. The answer's body must be closed.
func (c *Client) Do(r *http.Request) (*http.Response, error) { return c.do(r, nil) }

// do sends a request, with a body if there is one, and ends it when nothing moves any more. The answer's body must be closed.
func (c *Client) do(r *http.Request, body func() io.Reader) (*http.Response, error) {
	limit := c.Stall
	if limit == 0 {
		limit = time.Minute
	}
	ctx, cancel := context.WithCancelCause(r.Context())
	timer := time.AfterFunc(limit, func() { cancel(errStalled) })
	moved := func() { timer.Reset(limit) }
	end := func() { timer.Stop(); cancel(nil) }

	r = r.WithContext(ctx)
	if body != nil {
		r.GetBody = func() (io.ReadCloser, error) {
			return watched{body(), ctx, moved, func() error { return nil }}, nil
		}
		r.Body, _ = r.GetBody()
	}
	res, err := c.HTTP.Do(r)
	if err != nil {
		err = because(ctx, err)
		end()
		return nil, err
	}
	from := res.Body
	res.Body = watched{from, ctx, moved, func() error { defer end(); return from.Close() }}
	return res, nil
}

// because returns the cause of an error that comes from the context's end.
func because(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// watched is a body that says when something of it was read.
type watched struct {
	io.Reader
	ctx   context.Context
	moved func()
	close func() error
}

func (w watched) Read(b []byte) (int, error) {
	n, err := w.Reader.Read(b)
	if n > 0 {
		w.moved()
	}
	if err != nil && !errors.Is(err, io.EOF) {
		err = because(w.ctx, err)
	}
	return n, err
}

func (w watched) Close() error { return w.close() }
