package database

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/text/encoding/unicode"

	"session-manager/bench/testkit/ca"
	"session-manager/node/lib/testwait"
)

func TestCertificatesInUTF16AreRead(t *testing.T) {
	a, dir := ca.New(t), t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	a.Issue(cert, key, time.Hour)
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range []string{a.File, cert, key} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if text, err = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(text); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PGSSLKEY", key)
	address := "postgres://u@127.0.0.1:1,127.0.0.1:2/db?sslmode=verify-full&sslrootcert=" + a.File + "&sslcert=" + cert
	c, err := postgresConfig(Config{URL: address})
	if err != nil {
		t.Fatal(err)
	}
	server := &tls.Config{Certificates: []tls.Certificate{pair}, ClientCAs: a.Pool(), ClientAuth: tls.RequireAndVerifyClientCert}
	checkHandshakes(t, c.ConnConfig, server)

	if err := os.WriteFile(cert, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = postgresConfig(Config{URL: "postgres://u:hidden@127.0.0.1/db?sslrootcert=" + cert})
	if err == nil || !strings.Contains(err.Error(), "sslrootcert") || strings.Contains(err.Error(), "hidden") {
		t.Errorf("a file without a certificate: %v", err)
	}
}

// checkHandshakes connects to servers in memory that hang up after the TLS handshake, and fails the test unless all handshakes succeed.
func checkHandshakes(t *testing.T, client *pgx.ConnConfig, server *tls.Config) {
	t.Helper()
	var serving sync.WaitGroup
	var succeeded atomic.Int64
	client.ConnectTimeout = testwait.Timeout
	client.SSLNegotiation = "direct"
	client.DialFunc = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		serving.Go(func() {
			defer far.Close()
			if tls.Server(far, server).Handshake() == nil {
				succeeded.Add(1)
			}
		})
		return near, nil
	}

	_, err := pgx.ConnectConfig(t.Context(), client)
	serving.Wait()
	if got, want := int(succeeded.Load()), 1+len(client.Fallbacks); got != want {
		t.Errorf("%d of %d handshakes succeeded: %v", got, want, err)
	}
}
