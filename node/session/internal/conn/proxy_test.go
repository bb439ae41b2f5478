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

// A proxy that is silent, or that sends data without end before the tunnel, fails the attempt. It holds no memory and
// no goroutine.
func TestProxiesThatDoNotComeToAnEnd(t *testing.T) {
	for name, row := range map[string]struct {
		speak func(net.Conn) error
		limit time.Duration
		want  string // in the error; "": a timeout
	}{
		"silent": {func(c net.Conn) error { _, err := io.Copy(io.Discard, c); return err }, 100 * time.Millisecond, ""},
		"without end": {func(c net.Conn) error {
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
					_ = row.speak(c) // until the other side closes
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), row.limit)
			defer cancel()
			open, err := dial(new(net.Dialer).DialContext).through(&url.URL{Scheme: "http", Host: l.Addr().String()})
			if err != nil {
				t.Fatal(err)
			}
			c, err := open(ctx, "tcp", "web.whatsapp.com:443")
			switch {
			case err == nil:
				_ = c.Close()
				t.Error("there is a tunnel")
			case row.want == "" && !errors.Is(err, context.DeadlineExceeded), !strings.Contains(err.Error(), row.want):
				t.Errorf("%v, want %q", err, row.want)
			}
		})
	}
}

// endless is a reader of a header value without an end.
type endless struct{}

func (endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = 'a'
	}
	return len(b), nil
}
