package certificate

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"time"
)

// Certificate is a TLS certificate that can be reloaded from its files. It is safe for concurrent use, except that only
// one goroutine may call Watch.
type Certificate struct {
	files    Files
	current  atomic.Pointer[bundle]
	rejected *bundle // the last rejected renewal, or nil after a successful load; used only by Watch
}

// Open loads the files. An error names the file and the cause. For mutual TLS, Open also rejects a certificate that has
// expired or that the CA did not issue. A server-only certificate may be expired, because a node must run its sessions
// even if callers reject its certificate.
func Open(f Files) (*Certificate, error) {
	first, err := load(f)
	if err != nil {
		return nil, err
	}
	c := &Certificate{files: f}
	c.current.Store(first)
	return c, nil
}

// Mutual reports whether both sides present a certificate.
func (c *Certificate) Mutual() bool { return c.files.CA != "" }

// Authorities returns the fingerprints of the trusted CAs, separated by spaces.
func (c *Certificate) Authorities() string { return c.current.Load().fingerprints }

// Expires returns the certificate's expiry time.
func (c *Certificate) Expires() time.Time { return c.current.Load().pair.Leaf.NotAfter }

// Watch reloads the files at the given interval until ctx ends. If they are unusable, it keeps the current certificate
// and logs the error once. That includes a new certificate whose key hasn't been written yet; a later reload finds
// both.
func (c *Certificate) Watch(ctx context.Context, interval time.Duration, log *slog.Logger) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			c.reload(log)
		}
	}
}

func (c *Certificate) reload(log *slog.Logger) {
	next, err := load(c.files)
	switch {
	case next.sum == c.current.Load().sum:
		c.rejected = nil // the files are unchanged, or were restored
	case err == nil:
		c.current.Store(next)
		c.rejected = nil
		log.Info("certificate was renewed", "file", c.files.Cert, "expires", next.pair.Leaf.NotAfter)
	case c.rejected == nil || c.rejected.sum != next.sum:
		c.rejected = next
		log.Error("certificate was not renewed, the former one stays", "file", c.files.Cert, "err", err)
	}
}

// Server returns the TLS configuration for a listener. With mutual TLS, it rejects clients without a certificate from
// the CA.
func (c *Certificate) Server() *tls.Config {
	t := &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &c.current.Load().pair, nil },
	}
	if !c.Mutual() {
		return t
	}
	t.MinVersion = tls.VersionTLS13 // all peers are nodes of this cluster
	t.ClientAuth = tls.RequireAnyClientCert
	t.VerifyConnection = c.verify(x509.ExtKeyUsageClientAuth)
	// A resumed session would keep using a certificate after its renewal.
	t.SessionTicketsDisabled = true
	return t
}

// Client returns the mutual TLS configuration for a connection to another node.
func (c *Certificate) Client() *tls.Config {
	return &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetClientCertificate: c.GetClientCertificate,
		InsecureSkipVerify:   true, // skips only the host name; VerifyConnection checks the chain
		VerifyConnection:     c.verify(x509.ExtKeyUsageServerAuth),
	}
}

// GetClientCertificate returns the current certificate, for the field of that name in tls.Config.
func (c *Certificate) GetClientCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return &c.current.Load().pair, nil
}

// verify returns a function that checks the peer's certificate against the current CAs.
func (c *Certificate) verify(usage x509.ExtKeyUsage) func(tls.ConnectionState) error {
	return func(s tls.ConnectionState) error { return c.current.Load().check(s.PeerCertificates, usage) }
}

// IsRejection reports whether a connection with mutual TLS has failed because either side rejected the other's certificate.
func IsRejection(err error) bool {
	failure, ok := errors.AsType[*net.OpError](err)
	isAlert := ok && failure.Op == "remote error" // nodes send no other alerts
	return isAlert || errors.As(err, new(x509.CertificateInvalidError)) || errors.As(err, new(x509.UnknownAuthorityError))
}
