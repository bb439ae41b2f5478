package proxy

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Relay forwards TCP connections from a loopback port to one server, and delays what the server sends. Like a long cable, it adds to the
// round trip without limiting the throughput.
type Relay struct {
	listener net.Listener
	server   atomic.Pointer[string]
	delay    atomic.Int64 // a time.Duration
	stop     context.CancelFunc
	wg       sync.WaitGroup
}

// StartRelay starts a relay to the server at host:port, without a delay.
func StartRelay(server string) (*Relay, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	r := &Relay{listener: l, stop: stop}
	r.SetServer(server)
	r.wg.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			r.wg.Go(func() { r.serve(ctx, client, *r.server.Load()) })
		}
	})
	return r, nil
}

// Addr returns the address of the relay as host:port.
func (r *Relay) Addr() string { return r.listener.Addr().String() }

// SetServer leads new connections to another server, as a change in DNS would. Open connections stay with their server.
func (r *Relay) SetServer(address string) { r.server.Store(&address) }

// SetDelay sets the delay of data that arrives from now on. It is meant for a few milliseconds.
func (r *Relay) SetDelay(d time.Duration) { r.delay.Store(int64(d)) }

// Close stops the relay and closes all its connections.
func (r *Relay) Close() {
	_ = r.listener.Close()
	r.stop()
	r.wg.Wait()
}

// chunk is data from the server, and the time at which the client may get it.
type chunk struct {
	data []byte
	due  time.Time
}

func (r *Relay) serve(ctx context.Context, client net.Conn, address string) {
	defer client.Close()
	server, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _, _ = client.Close(), server.Close() })()
	r.wg.Go(func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	})
	inTransit := make(chan chunk, 256)
	r.wg.Go(func() {
		defer close(inTransit)
		for buffer := make([]byte, 32<<10); ; {
			n, err := server.Read(buffer)
			if err != nil {
				return
			}
			inTransit <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(time.Duration(r.delay.Load()))}
		}
	})
	for c := range inTransit {
		sleepUntil(c.due)
		_, _ = client.Write(c.data) // a broken connection also ends the copy above, and with it this loop
	}
}

// sleepUntil uses a system call, because the timers of an idle Go process are only accurate to a millisecond.
func sleepUntil(t time.Time) {
	for left := time.Until(t); left > 0; left = time.Until(t) {
		d := unix.NsecToTimeval(int64(left))
		_, _ = unix.Select(0, nil, nil, nil, &d) // a signal ends it early
	}
}
