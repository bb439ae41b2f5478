package netguard

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"

	"code.dny.dev/ssrf"
	"golang.org/x/net/dns/dnsmessage"
)

// resolver returns a fake resolver that responds to every A query with the current address.
func resolver(current *atomic.Value) *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			defer ours.Close()
			var length uint16
			if binary.Read(ours, binary.BigEndian, &length) != nil {
				return
			}
			query := make([]byte, length)
			var m dnsmessage.Message
			if _, err := io.ReadFull(ours, query); err != nil || m.Unpack(query) != nil {
				return
			}
			m.Response, m.Additionals = true, nil
			if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
				m.Answers = []dnsmessage.Resource{{
					Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
					Body:   &dnsmessage.AResource{A: current.Load().(netip.Addr).As4()},
				}}
			}
			response, _ := m.Pack()
			_, _ = ours.Write(binary.BigEndian.AppendUint16(nil, uint16(len(response))))
			_, _ = ours.Write(response)
		}()
		return theirs, nil
	}}
}

// Neither a redirect nor DNS rebinding can reach a private address.
func TestEachConnectionIsChecked(t *testing.T) {
	reached := false
	private := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached = true }))
	l, err := net.Listen("tcp", "127.0.0.2:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = private.Listener.Close()
	private.Listener = l
	private.Start()
	defer private.Close()
	public := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/away" {
			http.Redirect(w, r, private.URL, http.StatusFound)
		}
	}))
	defer public.Close()
	_, port, _ := net.SplitHostPort(public.Listener.Addr().String())

	// In this test, 127.0.0.1 counts as a public address.
	g := Guard{guardian: ssrf.New(ssrf.WithAnyPort(), ssrf.WithAllowedV4Prefixes(netip.MustParsePrefix("127.0.0.1/32")))}
	var current atomic.Value
	current.Store(netip.MustParseAddr("127.0.0.1"))
	dial := g.Dialer(net.Dialer{Resolver: resolver(&current)})
	client := &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	get := func(url string) error {
		res, err := client.Get(url)
		if err == nil {
			_ = res.Body.Close()
		}
		return err
	}
	named := "http://files.example:" + port + "/"
	if err := get(named); err != nil {
		t.Fatal(err)
	}
	if err := get(public.URL + "/away"); !errors.Is(err, ErrPrivate) {
		t.Errorf("redirected: %v", err)
	}
	current.Store(netip.MustParseAddr("127.0.0.2"))
	if err := get(named); !errors.Is(err, ErrPrivate) || reached {
		t.Errorf("after rebinding: got %v, reached = %v", err, reached)
	}
}
