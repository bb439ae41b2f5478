package harness

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/net/dns/dnsmessage"
)

const resolvConf = "/etc/resolv.conf"

// ServeDNS resolves every name to BridgeHost until the network is closed. It replaces resolv.conf only in the private mount namespace.
func (n *Network) ServeDNS() error {
	config := filepath.Join(n.dir, "resolv.conf")
	if err := os.WriteFile(config, []byte("nameserver "+BridgeHost+"\n"), 0o644); err != nil {
		return err
	}
	conn, err := net.ListenPacket("udp", BridgeHost+":53")
	if err != nil {
		return err
	}
	if err := bindMount(config, resolvConf); err != nil {
		return errors.Join(err, conn.Close())
	}

	var server sync.WaitGroup
	server.Go(func() { answerQueries(conn) })
	n.stopDNS = func() error {
		defer server.Wait()
		return errors.Join(conn.Close(), detachMount(resolvConf))
	}
	return nil
}

func answerQueries(conn net.PacketConn) {
	bridge := &dnsmessage.AResource{A: netip.MustParseAddr(BridgeHost).As4()}
	query := make([]byte, 1500)
	for {
		size, client, err := conn.ReadFrom(query)
		if err != nil {
			return
		}
		var m dnsmessage.Message
		if m.Unpack(query[:size]) != nil || len(m.Questions) != 1 {
			continue
		}

		m.Response = true
		m.Authoritative = true
		if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
			m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: bridge}}
		}
		if response, err := m.Pack(); err == nil {
			_, _ = conn.WriteTo(response, client) // the client retries
		}
	}
}
