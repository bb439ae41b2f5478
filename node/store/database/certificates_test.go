package database

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"session-manager/bench/testkit/ca"
)

func TestCertificatesInUTF16AreRead(t *testing.T) {
	a, dir := ca.New(t), t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	a.Issue(cert, key, time.Hour)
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
	if s := c.ConnConfig.TLSConfig; !s.RootCAs.Equal(a.Pool()) || len(s.Certificates) != 1 {
		t.Errorf("%+v", s)
	}

	if err := os.WriteFile(cert, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = postgresConfig(Config{URL: "postgres://u:hidden@127.0.0.1/db?sslrootcert=" + cert})
	if err == nil || !strings.Contains(err.Error(), "sslrootcert") || strings.Contains(err.Error(), "hidden") {
		t.Errorf("a file without a certificate: %v", err)
	}
}
