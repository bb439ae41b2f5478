package app

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"

	"session-manager/node/cluster/etcd/local"
)

func TestTemporaryStartupErrorsAreNotConfigErrors(t *testing.T) {
	listen := func(err error) error {
		return &net.OpError{Op: "listen", Net: "tcp", Err: os.NewSyscallError("bind", err)}
	}
	for err, temporary := range map[error]bool{
		listen(syscall.EADDRINUSE):                                    true,
		listen(syscall.EADDRNOTAVAIL):                                 true,
		listen(syscall.EACCES):                                        false,
		&net.OpError{Op: "listen", Err: &net.DNSError{Name: "node1"}}: true,
		&os.PathError{Op: "write", Path: "x", Err: syscall.ENOSPC}:    false,
		&os.PathError{Op: "open", Path: "x", Err: syscall.ENOTDIR}:    false,
		fmt.Errorf("the node's etcd: %w", local.ErrDirInUse):          true,
	} {
		var config ConfigError
		if got := dataError(t.TempDir(), err); errors.As(got, &config) == temporary {
			t.Errorf("%v: is a ConfigError = %v, want %v", err, !temporary, temporary)
		}
	}
}
