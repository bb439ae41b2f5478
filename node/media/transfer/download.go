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

	"session-manager/node/lib/fair"
	"session-manager/node/media/cpulimit"
)

// Hosts are the default media hosts, which serve every file. The hosts that WhatsApp assigns to an account may be
// closer.
var Hosts = []string{"mmg.whatsapp.net", "mmg-fallback.whatsapp.net"}

// Target is the destination of a download, such as an *os.File.
type Target interface {
	io.WriterAt
	Truncate(size int64) error
}

// Download writes a file to to, starting at offset 0. It tries the hosts in order and needs no authorization, because
// the path is signed. After an error, to is empty, and the error is ErrGone, ErrTooLarge, ErrDamaged, *Unavailable, or
// an error of the context or the disk.
func (c *Client) Download(ctx context.Context, hosts []string, f File, to Target) error {
	d, err := newDecrypter(f, to)
	if err != nil {
		return err
	}
	if err := c.fetchFromAny(ctx, hosts, d); err != nil {
		return errors.Join(err, to.Truncate(0))
	}
	return nil
}

func (c *Client) fetchFromAny(ctx context.Context, hosts []string, d *decrypter) error {
	var last error
	damaged := make(map[string]bool) // hosts with a damaged copy
	for round := range cmp.Or(c.Rounds, maxRounds) {
		if err := c.wait(ctx, round, hosts); err != nil {
			return err
		}
		for _, host := range hosts {
			err := c.fetch(ctx, host, d)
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

// fetch downloads the rest of a file from one host, and resumes after a broken connection as long as each attempt makes
// progress. Another host can help only if the error is an *Unavailable.
func (c *Client) fetch(ctx context.Context, host string, d *decrypter) error {
	for restarted := false; ; {
		offset := d.received
		err := c.get(ctx, host, d)
		if other := (*Unavailable)(nil); err != nil && !errors.As(err, &other) {
			return err
		}
		if d.isComplete() {
			return d.finish()
		}
		if err != nil && d.received <= offset {
			return err
		}
		if err == nil { // the download is complete, but its hash is wrong
			if err := d.reset(); err != nil {
				return err
			}
			if offset == 0 || restarted {
				return &Unavailable{Host: host, Status: http.StatusOK, Err: ErrDamaged}
			}
			restarted = true // it was assembled from several responses, so this host's own copy may be intact
		}
	}
}

// get requests the remaining bytes from a host.
func (c *Client) get(ctx context.Context, host string, d *decrypter) error {
	r, err := newDownloadRequest(ctx, host, d.file)
	if err != nil {
		return err
	}
	if d.received > 0 {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-", d.received))
	}
	res, err := c.do(r, nil)
	if err != nil {
		return requestError(host, err)
	}
	defer res.Body.Close()
	switch status := res.StatusCode; {
	case status == http.StatusForbidden, status == http.StatusNotFound, status == http.StatusGone:
		return fmt.Errorf("media host %s returned %d: %w", host, status, ErrGone)
	case status == http.StatusPartialContent && strings.HasPrefix(res.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.received)):
	case status == http.StatusOK:
		if err := d.reset(); err != nil {
			return err
		}
	case status == http.StatusPartialContent, status == http.StatusRequestedRangeNotSatisfiable: // this host has a different copy
		if err := d.reset(); err != nil {
			return err
		}
		fallthrough
	default:
		return &Unavailable{Host: host, Status: status}
	}
	if c.Limit > 0 && res.ContentLength > c.Limit+Overhead-d.received {
		return fmt.Errorf("media host %s has more than %d bytes: %w", host, c.Limit, ErrTooLarge)
	}
	return c.readBody(fair.HolderOf(r.Context()), host, res.Body, d)
}

// readBody reads a response body to its end.
func (c *Client) readBody(h fair.Holder, host string, body io.Reader, d *decrypter) error {
	buffer, to := make([]byte, 64<<10), cpulimit.Writer(h, d)
	for {
		n, err := body.Read(buffer)
		if _, err := to.Write(buffer[:n]); err != nil {
			return fmt.Errorf("writing a file from WhatsApp: %w", err)
		}
		if c.Limit > 0 && d.received > c.Limit+Overhead {
			return fmt.Errorf("received more than %d bytes: %w", c.Limit, ErrTooLarge)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return requestError(host, err)
		}
	}
}

// newDownloadRequest returns a request for a file that always goes to host, whatever the sender has put into the path.
func newDownloadRequest(ctx context.Context, host string, f File) (*http.Request, error) {
	query := url.Values{"hash": {base64.URLEncoding.EncodeToString(f.EncSHA256)}, "mms-type": {string(f.Kind)}, "__wa-mms": {""}}
	separator := "?"
	if strings.Contains(f.DirectPath, "?") {
		separator = "&"
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+host+f.DirectPath+separator+query.Encode(), nil)
	if err != nil || !strings.HasPrefix(f.DirectPath, "/") {
		return nil, fmt.Errorf("%w: its media path is invalid", ErrDamaged)
	}
	r.Header.Set("Accept-Encoding", "identity")
	r.Header.Set("Origin", "https://web.whatsapp.com")
	r.Header.Set("Referer", "https://web.whatsapp.com/")
	return r, nil
}
