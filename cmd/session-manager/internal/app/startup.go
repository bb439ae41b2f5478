package app

import (
	"cmp"
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"session-manager/node/cluster/etcd/local"
	"session-manager/node/store/migrations"
	"session-manager/ring/gossip"
)

const (
	defaultStartupTimeout = time.Minute
	startupRetryInterval  = 500 * time.Millisecond
)

// errNoAddress means that this machine has no private address to advertise.
var errNoAddress = errors.New("this machine has no private address")

// isTemporary reports whether a startup error may resolve itself, because the previous process is still exiting or the
// network isn't up yet.
func isTemporary(err error) bool {
	for _, known := range []error{syscall.EADDRINUSE, syscall.EADDRNOTAVAIL,
		errDataInUse, errNoAddress, gossip.ErrListen, local.ErrDirInUse, migrations.ErrOldNodes} {
		if errors.Is(err, known) {
			return true
		}
	}
	var dnsErr *net.DNSError
	return errors.As(err, &dnsErr)
}

// configError wraps err in a ConfigError unless it is temporary.
func configError(err error) error {
	if isTemporary(err) {
		return err
	}
	return ConfigError{err}
}

// retryStartup calls try until it succeeds, fails with an error that isn't temporary, or o.StartupTimeout has passed.
func (o *Options) retryStartup(ctx context.Context, try func() error) error {
	deadline := time.Now().Add(cmp.Or(o.StartupTimeout, defaultStartupTimeout))
	lastLogged := ""
	for {
		err := try()
		if err == nil || !isTemporary(err) || time.Now().After(deadline) {
			return err
		}
		if err.Error() != lastLogged {
			lastLogged = err.Error()
			o.Log.Error("this node cannot start yet, retrying", "err", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(startupRetryInterval):
		}
	}
}
