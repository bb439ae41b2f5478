package certificate

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"session-manager/node/lib/textfile"
)

var (
	// ErrNoAuthority means that the CA file contains no certificate.
	ErrNoAuthority = errors.New("the CA file contains no certificate")
	// ErrNoPeerCertificate means that the peer presented no certificate.
	ErrNoPeerCertificate = errors.New("peer presented no certificate")
)

// Files holds the paths of PEM files.
type Files struct {
	Cert string // the certificate, followed by any intermediates
	Key  string // private key of Cert
	CA   string // one or more CAs for verifying peers; "" for server-only TLS
}

// bundle is the parsed content of the files.
type bundle struct {
	pair         tls.Certificate
	ca           *x509.CertPool // nil for server-only TLS
	fingerprints string         // fingerprints of the certificates in ca
	sum          [sha256.Size]byte
}

// load reads and validates the files. Even on error it returns a bundle with a valid sum, so that the caller can
// recognize a repeated failure.
func load(f Files) (*bundle, error) {
	var texts [3][]byte
	for i, path := range []string{f.Cert, f.Key, f.CA} {
		if path == "" {
			continue
		}
		text, err := textfile.Read(path)
		if err != nil {
			return &bundle{sum: sha256.Sum256([]byte(err.Error()))}, err
		}
		texts[i] = text
	}
	c := &bundle{sum: sha256.Sum256(bytes.Join(texts[:], []byte{0}))}
	var err error
	if c.pair, err = tls.X509KeyPair(texts[0], texts[1]); err != nil {
		return c, fmt.Errorf("%s with %s: %w", f.Cert, f.Key, err)
	}
	if f.CA == "" {
		return c, nil
	}
	c.ca = x509.NewCertPool()
	if !c.ca.AppendCertsFromPEM(texts[2]) {
		return c, fmt.Errorf("%s: %w", f.CA, ErrNoAuthority)
	}
	for block, rest := pem.Decode(texts[2]); block != nil; block, rest = pem.Decode(rest) {
		sum := sha256.Sum256(block.Bytes)
		c.fingerprints = strings.TrimSpace(c.fingerprints + " " + hex.EncodeToString(sum[:8]))
	}
	// Detect a certificate that other nodes would reject before using it. Every node is both a client and a server.
	chain := []*x509.Certificate{c.pair.Leaf}
	for _, der := range c.pair.Certificate[1:] {
		intermediate, err := x509.ParseCertificate(der)
		if err != nil {
			return c, fmt.Errorf("%s: %w", f.Cert, err)
		}
		chain = append(chain, intermediate)
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if err := c.check(chain, usage); err != nil {
			return c, fmt.Errorf("%s against %s: %w", f.Cert, f.CA, err)
		}
	}
	return c, nil
}

// check verifies that the first certificate of the chain was issued by a trusted CA for the given usage.
func (b *bundle) check(chain []*x509.Certificate, usage x509.ExtKeyUsage) error {
	if len(chain) == 0 {
		return ErrNoPeerCertificate
	}
	intermediates := x509.NewCertPool()
	for _, intermediate := range chain[1:] {
		intermediates.AddCert(intermediate)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: b.ca, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{usage}})
	return err
}
