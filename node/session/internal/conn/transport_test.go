package conn

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

func TestUploadAbandonsADeadHTTP2Connection(t *testing.T) {
	host := httptest.NewUnstartedServer(nil) // only for its certificate
	host.EnableHTTP2 = true
	host.StartTLS()
	host.Close()

	bubble.Test(t, func(t *testing.T) {
		transport, err := new(Node).Transport("", true)
		if err != nil {
			t.Fatal(err)
		}

		uploads := transport.(uncompressed).uploads.(*http.Transport)
		uploads.Proxy = nil
		uploads.TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
		uploads.DialContext = func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go io.Copy(io.Discard, tls.Server(server, host.TLS))
			t.Cleanup(func() { server.Close() })
			return client, nil
		}

		start := time.Now()
		_, err = (&http.Client{Transport: transport}).Post("https://media.example/", "", strings.NewReader("file"))
		if err == nil || !strings.Contains(err.Error(), "connection lost") || time.Since(start) >= uploadTimeout {
			t.Errorf("got %v after %v, want a lost connection", err, time.Since(start))
		}
	})
}
