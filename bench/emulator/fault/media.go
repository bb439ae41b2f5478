package fault

import (
	"errors"
	"fmt"
	"net"
	"net/http"
)

func (f Fault) validateMedia() error {
	switch {
	case f.Number != Everyone:
		return errors.New("media: the hosts serve all numbers alike: name none")
	case f.Method != "" && f.Method != http.MethodPost && f.Method != http.MethodGet:
		return fmt.Errorf("method %q: want POST, for uploads, or GET, for downloads", f.Method)
	case (f.Status == 0) == (f.Effect == ""):
		return errors.New("media: want a status or an effect, and not both")
	case f.Status != 0 && (f.Status < 400 || f.Status > 599):
		return fmt.Errorf("status %d: want 400 to 599", f.Status)
	case f.Above < 0:
		return errors.New("above cannot be negative")
	}
	switch f.Effect {
	case "", Damage, Stall, Cut, Expire:
	case Slow:
		if f.Rate <= 0 {
			return errors.New("slow: want a rate above 0, in bytes a second")
		}
	default:
		return fmt.Errorf("effect %q: want damage, stall, cut, slow or expire", f.Effect)
	}
	return nil
}

// UseMedia is like Use for a media request. size is the file's size in bytes.
func (b *Set) UseMedia(host, method string, size int64) (a *Active, last bool) {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = host
	}
	return b.find(Everyone, func(f *Fault) bool {
		return f.Kind == Media && (f.Host == "" || f.Host == host || f.Host == name) && (f.Method == "" || f.Method == method) &&
			(f.Above == 0 || size > f.Above)
	}).use()
}
