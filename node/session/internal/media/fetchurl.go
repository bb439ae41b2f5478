package media

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/netguard"
	"session-manager/node/media/cpulimit"
	"session-manager/node/media/inspect"
	"session-manager/node/media/spool"
	"session-manager/node/media/transfer"
	"session-manager/node/session/internal/conn"
)

const (
	maxRedirects = 5
	fetchTimeout = 15 * time.Second // until the response's headers arrive
	fetchStall   = 30 * time.Second // maximum time without a byte of the body
)

var (
	errRedirectLoop   = errors.New("too many redirects")
	errRedirectTarget = errors.New("the URL redirects to a non-HTTP URL")
)

// fetchedFile is a file that was downloaded from a caller's URL.
type fetchedFile struct {
	*spool.File
	sum            [sha256.Size]byte
	name, mimetype string // according to the server and the URL; either may be ""
}

// get requests a caller's URL, and returns the response if its status is 200. The caller must close the body.
func (sh *Shared) get(ctx context.Context, u *url.URL, accept string) (*http.Response, error) {
	if err := sh.Config.Guard.Check(u); err != nil {
		return nil, fmt.Errorf("%w: file: url: %w", account.ErrInvalidMessage, err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", account.UserAgent)
	request.Header.Set("Accept", accept)
	response, err := sh.Fetcher.Do(request)
	if err != nil {
		return nil, &account.FetchError{Reason: netguard.SafeMessage(err), Permanent: isPermanentError(err)}
	}
	if response.StatusCode != http.StatusOK {
		_ = response.Body.Close()
		return nil, &account.FetchError{
			Reason: "the URL returned " + response.Status, Permanent: isPermanentStatus(response.StatusCode),
			NotFound: response.StatusCode == http.StatusNotFound,
		}
	}
	return response, nil
}

// fetch downloads a file from a URL on behalf of the context's holder.
func (sh *Shared) fetch(ctx context.Context, rawURL string) (fetchedFile, error) {
	f, err := sh.fetchUpTo(ctx, rawURL, sh.Config.MaxSize)
	if failed, ok := errors.AsType[*account.FetchError](err); ok {
		failed.Reason = sh.reportFailure("fetching a file from its URL failed", failed.Reason)
	}
	return f, err
}

// fetchUpTo is like fetch, for a file of at most maxSize bytes.
func (sh *Shared) fetchUpTo(ctx context.Context, rawURL string, maxSize int64) (f fetchedFile, err error) {
	u, err := account.ParseURL(rawURL)
	if err != nil {
		return f, fmt.Errorf("%w: file: url %v", account.ErrInvalidMessage, err)
	}
	response, err := sh.get(ctx, u, "*/*")
	if err != nil {
		return f, err
	}
	defer response.Body.Close()
	f.mimetype = response.Header.Get("Content-Type")
	if f.name = inspect.NameInDisposition(response.Header.Get("Content-Disposition")); f.name == "" {
		f.name = inspect.NameInURLs(u, response.Request.URL)
	}
	holder := fair.HolderOf(ctx)
	if f.File, err = sh.Config.Spool.Open(holder); err != nil {
		return f, account.MediaBusy(err)
	}
	defer func() {
		if err != nil {
			_ = f.Close()
		}
	}()
	sum := sha256.New()
	size, err := io.Copy(cpulimit.Writer(holder, io.MultiWriter(f, sum)), io.LimitReader(response.Body, maxSize+1))
	switch {
	case size > maxSize:
		return f, account.ErrFileTooLarge
	case errors.Is(err, spool.ErrFull):
		return f, account.MediaBusy(err)
	case err != nil:
		return f, &account.FetchError{Reason: netguard.SafeMessage(err)}
	case size == 0:
		return f, &account.FetchError{Reason: "the URL returned an empty file", Permanent: true}
	}
	sum.Sum(f.sum[:0])
	return f, nil
}

// isPermanentStatus reports whether a server will respond to the same request with the same status again.
func isPermanentStatus(status int) bool {
	switch status {
	case http.StatusAccepted, http.StatusRequestTimeout, http.StatusLocked, http.StatusTooEarly, http.StatusTooManyRequests:
		return false
	}
	return status < http.StatusInternalServerError
}

// isPermanentError reports whether a request failed because of its URL or the server's configuration, and not because of an outage.
func isPermanentError(err error) bool {
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return lookup.IsNotFound
	}
	_, isBadCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	return isBadCertificate || errors.Is(err, netguard.ErrPrivate) || errors.Is(err, http.ErrSchemeMismatch) ||
		errors.Is(err, errRedirectLoop) || errors.Is(err, errRedirectTarget)
}

// NewFetcher returns the client for callers' URLs. The guard keeps it from reaching addresses that callers can't reach
// themselves.
func NewFetcher(g netguard.Guard) *transfer.Client {
	return &transfer.Client{Stall: fetchStall, HTTP: &http.Client{
		Transport: &http.Transport{
			DialContext: g.Dialer(net.Dialer{Timeout: conn.DialTimeout}), TLSHandshakeTimeout: conn.DialTimeout, ResponseHeaderTimeout: fetchTimeout,
			DisableKeepAlives: true, ForceAttemptHTTP2: true,
		},
		CheckRedirect: func(next *http.Request, via []*http.Request) error {
			switch {
			case len(via) > maxRedirects:
				return errRedirectLoop
			case next.URL.Scheme != "http" && next.URL.Scheme != "https":
				return errRedirectTarget
			}
			next.URL.RawQuery = account.EscapeQuery(next.URL.RawQuery) // servers put file names there without escaping them
			return nil
		},
	}}
}
