package ports

import (
	"errors"
	"net"
	"net/netip"
	"os/exec"
	"sync"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
)

func mustReserve(t *testing.T) *Port {
	t.Helper()
	p, err := Reserve(Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// A program can listen again while its earlier connections are in TIME_WAIT.
func TestReservedPortCanBeListenedOnRepeatedly(t *testing.T) {
	p := mustReserve(t)
	for range 3 {
		l, err := net.Listen("tcp", p.Address())
		if err != nil {
			t.Fatal(err)
		}
		c, err := net.Dial("tcp", p.Address())
		if err != nil {
			t.Fatal(err)
		}
		accepted, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_ = accepted.Close() // the server closes first, so that TIME_WAIT is on its side
		_ = c.Close()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if u, err := net.ListenPacket("udp", p.Address()); err != nil {
		t.Error(err)
	} else {
		_ = u.Close()
	}
}

func TestReservedPortRefusesConnections(t *testing.T) {
	if c, err := net.Dial("tcp", mustReserve(t).Address()); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("%v, %v", c, err)
	}
}

// Neither another reservation nor an outgoing connection gets the port, whether or not a program is listening on it.
func TestReservedPortIsExclusive(t *testing.T) {
	p := mustReserve(t)
	checkTaken := func(when string) {
		t.Helper()
		if _, err := reserve(netip.MustParseAddrPort(p.Address())); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("%s: second reservation: got %v, want EADDRINUSE", when, err)
		}
		from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(Loopback), Port: p.Number()}}
		if c, err := from.Dial("tcp", mustReserve(t).Address()); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("%s: %v, %v", when, c, err)
		}
	}
	checkTaken("before")
	l, err := net.Listen("tcp", p.Address())
	if err != nil {
		t.Fatal(err)
	}
	checkTaken("while")
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	checkTaken("after")
}

func TestReserveFailsIfUDPPortIsTaken(t *testing.T) {
	u, err := net.ListenPacket("udp", Loopback+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer u.Close()
	if _, err := reserve(netip.MustParseAddrPort(u.LocalAddr().String())); !errors.Is(err, syscall.EADDRINUSE) {
		t.Error(err)
	}
}

// Children that are forked concurrently don't keep a program from listening.
func TestReserveDuringForks(t *testing.T) {
	if err := exec.Command("true").Run(); err != nil { // before its first child, Go probes with a clone that ignores syscall.ForkLock
		t.Fatal(err)
	}
	stop := make(chan struct{})
	var forking sync.WaitGroup
	for range 2 {
		forking.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for range 2000 {
		p, err := Reserve(Loopback)
		if err != nil {
			t.Error(err)
			break
		}
		l, err := net.Listen("tcp", p.Address())
		if err == nil {
			err = l.Close()
		}
		var u net.PacketConn
		if err == nil {
			u, err = net.ListenPacket("udp", p.Address())
		}
		if err == nil {
			err = u.Close()
		}
		p.Close()
		if err != nil {
			t.Error(err)
			break
		}
	}
	close(stop)
	forking.Wait()
}

func TestReserveRejectsInvalidHosts(t *testing.T) {
	for _, host := range []string{"", "localhost", "2001:db8::1", "192.0.2.1"} {
		if p, err := Reserve(host); err == nil {
			t.Errorf("%s: %v", host, p)
			p.Close()
		}
	}
}

func TestReserveIPv6(t *testing.T) {
	p, err := Reserve("::1")
	if errors.Is(err, syscall.EADDRNOTAVAIL) || errors.Is(err, syscall.EAFNOSUPPORT) {
		testbin.Unsupported(t, "IPv6")
	}
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	l, err := net.Listen("tcp", p.Address())
	if err != nil {
		t.Fatal(err)
	}
	_ = l.Close()
}
