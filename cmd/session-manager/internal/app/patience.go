package app

import (
	"cmp"
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"session-manager/node/cluster/etcd/local"
	"session-manager/ring/gossip"
)

const (
	startPatience = time.Minute
	startRetry    = 500 * time.Millisecond
)

// errNoAddress means that this machine has no private address to advertise.
var errNoAddress = errors.New("this machine has no private address")

// passes reports whether an error of a start may pass by itself: the former process still ends, or the network isn't up yet.
func passes(err error) bool {
	for _, known := range []error{syscall.EADDRINUSE, syscall.EADDRNOTAVAIL,
		errDataInUse, errNoAddress, gossip.ErrListen, local.ErrDirInUse} {
		if errors.Is(err, known) {
			return true
		}
	}
	var lookup *net.DNSError
	return errors.As(err, &lookup)
}

// configError returns a ConfigError, unless the error may pass by itself.
func configError(err error) error {
	if passes(err) {
		return err
	}
	return ConfigError{err}
}

// insist calls try until it succeeds, for o.Patience at most, and only while its error may pass by itself.
func (o *Options) insist(ctx context.Context, try func() error) error {
	end := time.Now().Add(cmp.Or(o.Patience, startPatience))
	said := ""
	for {
		err := try()
		if err == nil || !passes(err) || time.Now().After(end) {
			return err
		}
		if err.Error() != said {
			said = err.Error()
			o.Log.Error("this node cannot start yet, retrying", "err", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(startRetry):
		}
	}
}
