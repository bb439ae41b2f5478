package transfer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
)

var (
	// ErrTooLarge means that WhatsApp doesn't accept a file of this size, or that it exceeds Client.Limit.
	ErrTooLarge = errors.New("the file is too large")
	// ErrGone means that the hosts no longer have the file. A phone that still has it can upload it again.
	ErrGone = errors.New("WhatsApp no longer has the file")
	// ErrDamaged means that the downloaded data doesn't match the message.
	ErrDamaged = errors.New("the file is damaged")
)

// Unavailable is the last failure after all hosts were tried. A later retry may succeed.
type Unavailable struct {
	Host   string // "" if WhatsApp named no host
	Status int    // 0 if there was no response
	Err    error  // why there was no response, or why it was unusable; otherwise nil
}

func (u *Unavailable) Error() string {
	switch {
	case u.Host == "":
		return "WhatsApp returned no media hosts"
	case u.Err == nil:
		return fmt.Sprintf("media host %s returned %d", u.Host, u.Status)
	case u.Status == 0:
		return fmt.Sprintf("media host %s did not respond: %v", u.Host, u.Err)
	}
	return fmt.Sprintf("media host %s returned %d: %v", u.Host, u.Status, u.Err)
}

func (u *Unavailable) Unwrap() error { return u.Err }

// requestError wraps the error of a failed request. It omits the URL, which contains secrets.
func requestError(host string, err error) error {
	if inner := (*url.Error)(nil); errors.As(err, &inner) {
		err = inner.Err
	}
	return &Unavailable{Host: host, Err: err}
}

// isUnauthorized reports whether a host has rejected the authorization rather than the file.
func isUnauthorized(err error) bool {
	u := (*Unavailable)(nil)
	return errors.As(err, &u) && (u.Status == http.StatusUnauthorized || u.Status == http.StatusForbidden)
}

// IsOutage reports whether a transfer has failed because the hosts were unreachable, stalled or broken, whatever the file.
func IsOutage(err error) bool {
	u, ok := errors.AsType[*Unavailable](err)
	return ok && (u.Status == 0 || u.Status >= 500 || errors.Is(err, errStalled)) && !errors.Is(err, context.Canceled)
}
