package transfer

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"session-manager/node/media/cpulimit"
)

// Hosts have all files, and are known to everybody. Those that an account is told may be nearer.
var Hosts = []string{"mmg.whatsapp.net", "mmg-fallback.whatsapp.net"}

// Target is what a file is written to, such as an *os.File.
type Target interface {
	io.WriterAt
	Truncate(size int64) error
}

// Download writes a file to to, from its beginning. Hosts are asked in turn, without an authorisation: the path is signed. After an
// error to is empty, and the error is ErrGone, ErrTooLarge, ErrDamaged, *Unavailable, the context's or the disk's.
func (c *Client) Download(ctx context.Context, hosts []string, f File, to Target) error {
	o, err := newOpening(f, to)
	if err != nil {
		return err
	}
	if err := c.fetchFromAny(ctx, hosts, o); err != nil {
		return errors.Join(err, to.Truncate(0))
	}
	return nil
}

func (c *Client) fetchFromAny(ctx context.Context, hosts []string, o *opening) error {
	var last error
	damaged := make(map[string]bool) // hosts whose copy is
	for round := range cmp.Or(c.Rounds, rounds) {
		if err := c.wait(ctx, round, hosts); err != nil {
			return err
		}
		for _, host := range hosts {
			err := c.fetch(ctx, host, o)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if other := (*Unavailable)(nil); !errors.As(err, &other) {
				return err
			}
			damaged[host], last = errors.Is(err, ErrDamaged), err
		}
		hosts = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return damaged[host] })
		if len(hosts) == 0 {
			break
		}
	}
	return last
}

// fetch gets what is missing from one host, and goes on after a broken connection for as long as each try brings it forward. Only
// after an *Unavailable another host can help.
func (c *Client) fetch(ctx context.Context, host string, o *opening) error {
	for anew := false; ; {
		begin := o.taken
		err := c.get(ctx, host, o)
		if other := (*Unavailable)(nil); err != nil && !errors.As(err, &other) {
			return err
		}
		if o.whole() {
			return o.finish()
		}
		if err != nil && o.taken <= begin {
			return err
		}
		if err == nil { // all has come, and it is something else
			if err := o.reset(); err != nil {
				return err
			}
			if begin == 0 || anew {
				return &Unavailable{Host: host, Status: http.StatusOK, Err: ErrDamaged}
			}
			anew = true // it was put together from several answers: this host's own copy may be good
		}
	}
}

// get asks a host for all that has not come yet.
func (c *Client) get(ctx context.Context, host string, o *opening) error {
	r, err := request(ctx, host, o.file)
	if err != nil {
		return err
	}
	if o.taken > 0 {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-", o.taken))
	}
	res, err := c.do(r, nil)
	if err != nil {
		return unanswered(host, err)
	}
	defer res.Body.Close()
	switch status := res.StatusCode; {
	case status == http.StatusForbidden, status == http.StatusNotFound, status == http.StatusGone:
		return fmt.Errorf("media host %s answered %d: %w", host, status, ErrGone)
	case status == http.StatusPartialContent && strings.HasPrefix(res.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", o.taken)):
	case status == http.StatusOK:
		if err := o.reset(); err != nil {
			return err
		}
	case status == http.StatusPartialContent, status == http.StatusRequestedRangeNotSatisfiable: // its copy is another one
		if err := o.reset(); err != nil {
			return err
		}
		fallthrough
	default:
		return &Unavailable{Host: host, Status: status}
	}
	if c.Limit > 0 && res.ContentLength > c.Limit+Overhead-o.taken {
		return fmt.Errorf("media host %s has more than %d bytes: %w", host, c.Limit, ErrTooLarge)
	}
	return c.take(host, res.Body, o)
}

// take reads an answer to its end.
func (c *Client) take(host string, body io.Reader, o *opening) error {
	buffer, to := make([]byte, 64<<10), cpulimit.Writer(o)
	for {
		n, err := body.Read(buffer)
		if _, err := to.Write(buffer[:n]); err != nil {
			return fmt.Errorf("writing a file from WhatsApp: %w", err)
		}
		if c.Limit > 0 && o.taken > c.Limit+Overhead {
			return fmt.Errorf("more than %d bytes came: %w", c.Limit, ErrTooLarge)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return unanswered(host, err)
		}
	}
}

// request asks one of WhatsApp's hosts for a file, whatever the sender has written into its path.
func request(ctx context.Context, host string, f File) (*http.Request, error) {
	query := url.Values{"hash": {base64.URLEncoding.EncodeToString(f.EncSHA256)}, "mms-type": {string(f.Kind)}, "__wa-mms": {""}}
	separator := "?"
	if strings.Contains(f.DirectPath, "?") {
		separator = "&"
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+host+f.DirectPath+separator+query.Encode(), nil)
	if err != nil || !strings.HasPrefix(f.DirectPath, "/") {
		return nil, fmt.Errorf("%w: its path is none at a media host", ErrDamaged)
	}
	r.Header.Set("Accept-Encoding", "identity")
	r.Header.Set("Origin", "https://web.whatsapp.com")
	r.Header.Set("Referer", "https://web.whatsapp.com/")
	return r, nil
}
