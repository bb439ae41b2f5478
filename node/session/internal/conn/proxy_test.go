package conn

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"
)

// A proxy that is silent, sends an endless header or rejects the tunnel must fail the dial without tying up memory or a
// goroutine.
func TestDialFailsWithMisbehavingProxy(t *testing.T) {
	for name, tt := range map[string]struct {
		serve   func(net.Conn) error
		timeout time.Duration
		want    string // substring of the error; "" for a timeout
	}{
		"silent": {func(c net.Conn) error { _, err := io.Copy(io.Discard, c); return err }, 100 * time.Millisecond, ""},
		"endless header": {func(c net.Conn) error {
			_, err := io.Copy(c, io.MultiReader(strings.NewReader("HTTP/1.1 200 OK\r\nX-Long: "), endless{}))
			return err
		}, time.Minute, "unexpected EOF"},
		"refusing": {func(c net.Conn) error {
			_, err := io.WriteString(c, "HTTP/1.1 407 Who are you\r\nContent-Length: 0\r\n\r\n")
			return err
		}, time.Minute, "407 Who are you"},
	} {
		t.Run(name, func(t *testing.T) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			var proxies sync.WaitGroup
			defer proxies.Wait()
			defer l.Close()
			proxies.Go(func() {
				if c, err := l.Accept(); err == nil {
					defer c.Close()
					_ = tt.serve(c) // until the other side closes
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), tt.timeout)
			defer cancel()
			open, err := dialFunc(new(net.Dialer).DialContext).viaProxy(&url.URL{Scheme: "http", Host: l.Addr().String()})
			if err != nil {
				t.Fatal(err)
			}
			c, err := open(ctx, "tcp", "web.whatsapp.com:443")
			switch {
			case err == nil:
				_ = c.Close()
				t.Error("dial succeeded, want an error")
			case tt.want == "" && !errors.Is(err, context.DeadlineExceeded), !strings.Contains(err.Error(), tt.want):
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

// endless is a reader that never reaches EOF.
type endless struct{}

func (endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = 'a'
	}
	return len(b), nil
}
