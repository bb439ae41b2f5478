// Package ports reserves ports for child processes to listen on.
//
// The usual trick of listening on a port and closing it again reserves nothing. Any process may take the port before
// the child does, and a child that is forked in the meantime keeps the listener open until it calls exec (up to 20 ms
// in practice). This package instead holds a socket that is bound but never listens. Linux lets a server that sets
// SO_REUSEADDR listen on such a port, but doesn't give it to an outgoing connection, to a bind to port 0, or to another
// reservation. macOS wouldn't let the server listen, so a port is only checked there, and not held.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// Loopback is the default host.
const Loopback = "127.0.0.1"

// Ports are chosen below the kernel's ephemeral range, which starts at 32768, because gossip also listens on UDP, and a
// UDP port can't be reserved.
const (
	minPort  = 12000
	maxPort  = 32000
	maxTries = 200
)

// ErrNoFreePort means that every port that Reserve tried was in use.
var ErrNoFreePort = errors.New("no free port")

// Port is a port that is reserved until Close.
type Port struct {
	address netip.AddrPort
	socket  *os.File
}

// Reserve reserves a port that is free for both TCP and UDP on host, which must be an IP address of this machine. A
// program that sets SO_REUSEADDR can listen on it any number of times.
func Reserve(host string) (*Port, error) {
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return nil, fmt.Errorf("reserving a port on %q: want an IP address: %w", host, err)
	}
	for range maxTries {
		p, err := reserve(netip.AddrPortFrom(ip, uint16(minPort+rand.IntN(maxPort-minPort))))
		if !errors.Is(err, unix.EADDRINUSE) {
			return p, err
		}
	}
	return nil, fmt.Errorf("%w on %s", ErrNoFreePort, host)
}

// reserve reserves the given port. It fails with EADDRINUSE if the port is taken.
func reserve(address netip.AddrPort) (*Port, error) {
	syscall.ForkLock.RLock() // so that no forked child holds the sockets open
	defer syscall.ForkLock.RUnlock()

	socket, err := bindSocket(unix.SOCK_STREAM, address)
	if err != nil {
		return nil, err
	}
	p := &Port{address: address, socket: os.NewFile(uintptr(socket), "port")}
	// Set the option after bind, so that bind fails if the port is already reserved.
	err = os.NewSyscallError("setsockopt", unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1))
	if err == nil {
		err = checkUDPFree(address)
	}
	if err != nil {
		p.Close()
		return nil, err
	}

	if runtime.GOOS != "linux" {
		p.Close()
	}
	return p, nil
}

func checkUDPFree(address netip.AddrPort) error {
	socket, err := bindSocket(unix.SOCK_DGRAM, address)
	if err != nil {
		return err
	}
	return os.NewSyscallError("close", unix.Close(socket))
}

func bindSocket(kind int, address netip.AddrPort) (socket int, err error) {
	family, to := unix.AF_INET6, unix.Sockaddr(&unix.SockaddrInet6{Port: int(address.Port()), Addr: address.Addr().As16()})
	if address.Addr().Is4() {
		family, to = unix.AF_INET, &unix.SockaddrInet4{Port: int(address.Port()), Addr: address.Addr().As4()}
	}
	socket, err = unix.Socket(family, kind, 0)
	if err != nil {
		return 0, os.NewSyscallError("socket", err)
	}
	unix.CloseOnExec(socket)
	if err := unix.Bind(socket, to); err != nil {
		_ = unix.Close(socket) // never used
		return 0, os.NewSyscallError("bind", err)
	}
	return socket, nil
}

// Number returns the port number, from 12000 to 31999.
func (p *Port) Number() int { return int(p.address.Port()) }

// Address returns host:port.
func (p *Port) Address() string { return p.address.String() }

// Close releases the port. It may be called more than once.
func (p *Port) Close() { _ = p.socket.Close() }
