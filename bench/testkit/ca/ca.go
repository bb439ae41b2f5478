// Package ca provides a temporary certificate authority that issues node certificates for tests and measurements.
package ca

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"
)

// TB is the part of testing.TB that an Authority needs.
type TB interface {
	Helper()
	Fatal(why ...any)
	TempDir() string
}

// Authority issues certificates.
type Authority struct {
	File string // path of the authority's own certificate, in PEM

	t    TB
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// New creates an authority and writes its certificate to a temporary directory of t.
func New(t TB) *Authority {
	t.Helper()
	a := &Authority{t: t, File: filepath.Join(t.TempDir(), "ca.pem")}
	a.key = a.newKey()
	template := a.template(time.Hour)
	template.IsCA, template.BasicConstraintsValid, template.KeyUsage = true, true, x509.KeyUsageCertSign
	template.Subject = pkix.Name{CommonName: "authority of a test"}
	der, err := x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key)
	a.must(err)
	a.cert, err = x509.ParseCertificate(der)
	a.must(err)
	a.write(a.File, "CERTIFICATE", der)
	return a
}

// NewIn is like New, for programs that aren't tests. The authority panics if it can't write to a file.
func NewIn(dir string) *Authority { return New(directory(dir)) }

type directory string

func (directory) Helper()           {}
func (directory) Fatal(why ...any)  { panic(fmt.Sprint(why...)) }
func (d directory) TempDir() string { return string(d) }

// Issue writes a certificate for a node on loopback, and its key, to the given files, and returns the serial number. A
// negative lifetime yields an expired certificate. The default usages are server and client authentication.
func (a *Authority) Issue(cert, key string, lifetime time.Duration, usages ...x509.ExtKeyUsage) *big.Int {
	a.t.Helper()
	if len(usages) == 0 {
		usages = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	}
	template := a.template(lifetime)
	template.KeyUsage, template.ExtKeyUsage = x509.KeyUsageDigitalSignature, usages
	template.IPAddresses, template.DNSNames = []net.IP{net.IPv4(127, 0, 0, 1)}, []string{"localhost"}
	private := a.newKey()
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, private.Public(), a.key)
	a.must(err)
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	a.must(err)
	a.write(key, "PRIVATE KEY", pkcs8)
	a.write(cert, "CERTIFICATE", der)
	return template.SerialNumber
}

// Pool returns a pool that contains only this authority.
func (a *Authority) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(a.cert)
	return pool
}

func (a *Authority) template(lifetime time.Duration) *x509.Certificate {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	a.must(err)
	now := time.Now()
	return &x509.Certificate{SerialNumber: serial, NotBefore: now.Add(-24 * time.Hour), NotAfter: now.Add(lifetime)}
}

func (a *Authority) newKey() *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	a.must(err)
	return key
}

// write replaces a file atomically, as certificate renewal tools do.
func (a *Authority) write(path, kind string, der []byte) {
	a.t.Helper()
	var text bytes.Buffer
	a.must(pem.Encode(&text, &pem.Block{Type: kind, Bytes: der}))
	a.must(os.WriteFile(path+".new", text.Bytes(), 0o600))
	a.must(os.Rename(path+".new", path))
}

func (a *Authority) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}
