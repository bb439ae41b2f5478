package certificate

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/ca"
	"session-manager/node/lib/testwait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// tempFiles returns paths for a certificate in a temporary directory.
func tempFiles(t *testing.T, ca string) Files {
	dir := t.TempDir()
	return Files{Cert: filepath.Join(dir, "cert.pem"), Key: filepath.Join(dir, "key.pem"), CA: ca}
}

// issue returns a certificate issued by a that trusts the CAs in caFile.
func issue(t *testing.T, a *ca.Authority, caFile string) (*Certificate, *big.Int) {
	t.Helper()
	f := tempFiles(t, caFile)
	serial := a.Issue(f.Cert, f.Key, time.Hour)
	c, err := Open(f)
	if err != nil {
		t.Fatal(err)
	}
	return c, serial
}

// connect connects a client to a server and returns the server's serial number and each side's error. It transfers one
// byte, because the client learns of a rejection only after its handshake.
func connect(t *testing.T, server, client *tls.Config) (gotSerial *big.Int, serverErr, clientErr error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	served := make(chan error, 1)
	go func() {
		conn, err := l.Accept()
		if err == nil {
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(testwait.Timeout))
			_, err = io.WriteString(tls.Server(conn, server), "x")
		}
		served <- err
	}()
	raw, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	_ = raw.SetDeadline(time.Now().Add(testwait.Timeout))
	conn := tls.Client(raw, client)
	_, clientErr = io.ReadFull(conn, make([]byte, 1))
	if state := conn.ConnectionState(); len(state.PeerCertificates) > 0 {
		gotSerial = state.PeerCertificates[0].SerialNumber
	}
	_ = raw.Close() // unblock the server
	return gotSerial, <-served, clientErr
}

// Nodes can compare their trusted CAs, even if a file holds several.
func TestAuthorities(t *testing.T) {
	a, b := ca.New(t), ca.New(t)
	one, _ := issue(t, a, a.File)
	both := filepath.Join(t.TempDir(), "both.pem")
	text := append(read(t, b.File), read(t, a.File)...)
	if err := os.WriteFile(both, text, 0o600); err != nil {
		t.Fatal(err)
	}
	two, _ := issue(t, a, both)
	if got := two.Authorities(); len(strings.Fields(got)) != 2 || one.Authorities() == "" || !strings.Contains(got, one.Authorities()) {
		t.Errorf("got fingerprints %q and %q", one.Authorities(), got)
	}
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestServerOnlyTLS(t *testing.T) {
	a := ca.New(t)
	c, serial := issue(t, a, "")
	gotSerial, serverErr, clientErr := connect(t, c.Server(), &tls.Config{RootCAs: a.Pool(), ServerName: "127.0.0.1"})
	if serverErr != nil || clientErr != nil || gotSerial.Cmp(serial) != 0 {
		t.Errorf("server error %v, client error %v, serial %v, want %v", serverErr, clientErr, gotSerial, serial)
	}
	if _, _, clientErr = connect(t, c.Server(), &tls.Config{RootCAs: ca.New(t).Pool(), ServerName: "127.0.0.1"}); clientErr == nil {
		t.Error("a client that trusts another CA accepted the certificate")
	}
}

// With mutual TLS, each side rejects certificates from other CAs.
func TestMutualTLS(t *testing.T) {
	a, b := ca.New(t), ca.New(t)
	ours, _ := issue(t, a, a.File)
	also, _ := issue(t, a, a.File)
	// A peer that trusts our CA but presents a certificate from its own.
	theirs, _ := issue(t, b, b.File)
	foreignClient := theirs.Client()
	foreignClient.VerifyConnection = ours.Client().VerifyConnection
	foreignServer := theirs.Server()
	foreignServer.VerifyConnection = nil
	for name, row := range map[string]struct {
		server, client *tls.Config
		ok             bool
		wantServerErr  string
		wantClientErr  string
	}{
		"same CA":                {ours.Server(), also.Client(), true, "", ""},
		"client from another CA": {ours.Server(), foreignClient, false, "unknown authority", "bad certificate"},
		"client without a certificate": {ours.Server(), &tls.Config{RootCAs: a.Pool(), ServerName: "127.0.0.1"}, false,
			"didn't provide a certificate", "certificate required"},
		"server from another CA": {foreignServer, ours.Client(), false, "bad certificate", "unknown authority"},
		"TLS 1.2 client": {ours.Server(), &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}, false,
			"unsupported versions", "protocol version"},
		"server-only listener": {func() *tls.Config { c, _ := issue(t, a, ""); return c.Server() }(), ours.Client(), true, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			_, serverErr, clientErr := connect(t, row.server, row.client)
			if row.ok {
				if serverErr != nil || clientErr != nil {
					t.Errorf("server: %v, client: %v", serverErr, clientErr)
				}
				return
			}
			if serverErr == nil || clientErr == nil || !strings.Contains(serverErr.Error(), row.wantServerErr) ||
				!strings.Contains(clientErr.Error(), row.wantClientErr) {
				t.Errorf("server: %v, client: %v; want %q, %q", serverErr, clientErr, row.wantServerErr, row.wantClientErr)
			}
		})
	}
}

func TestOpenValidatesFiles(t *testing.T) {
	a, b := ca.New(t), ca.New(t)
	good := tempFiles(t, a.File)
	a.Issue(good.Cert, good.Key, time.Hour)
	other := tempFiles(t, a.File)
	a.Issue(other.Cert, other.Key, time.Hour)
	garbage := filepath.Join(t.TempDir(), "garbage")
	if err := os.WriteFile(garbage, []byte("nothing of use"), 0o600); err != nil {
		t.Fatal(err)
	}
	expired, oneSide := tempFiles(t, a.File), tempFiles(t, a.File)
	a.Issue(expired.Cert, expired.Key, -time.Minute)
	a.Issue(oneSide.Cert, oneSide.Key, time.Hour, x509.ExtKeyUsageServerAuth)
	for name, row := range map[string]struct {
		files   Files
		wantErr string // "" for success
	}{
		"good":                     {good, ""},
		"no certificate":           {Files{Cert: garbage + "2", Key: good.Key, CA: a.File}, garbage + "2"},
		"no key":                   {Files{Cert: good.Cert, Key: garbage + "2", CA: a.File}, garbage + "2"},
		"no authority":             {Files{Cert: good.Cert, Key: good.Key, CA: garbage + "2"}, garbage + "2"},
		"garbage":                  {Files{Cert: garbage, Key: good.Key}, garbage},
		"mismatched key":           {Files{Cert: good.Cert, Key: other.Key}, "does not match"},
		"malformed CA file":        {Files{Cert: good.Cert, Key: good.Key, CA: garbage}, ErrNoAuthority.Error()},
		"wrong CA":                 {Files{Cert: good.Cert, Key: good.Key, CA: b.File}, "unknown authority"},
		"expired":                  {expired, "expired"},
		"expired, server-only":     {Files{Cert: expired.Cert, Key: expired.Key}, ""},
		"server usage only":        {oneSide, "usage"},
		"server usage only, no CA": {Files{Cert: oneSide.Cert, Key: oneSide.Key}, ""},
		"CA file as certificate":   {Files{Cert: a.File, Key: good.Key}, "does not match"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Open(row.files)
			if (err == nil) != (row.wantErr == "") || err != nil && !strings.Contains(err.Error(), row.wantErr) {
				t.Errorf("got %v, want %q", err, row.wantErr)
			}
		})
	}
	if _, err := Open(Files{Cert: good.Cert, Key: good.Key, CA: garbage}); !errors.Is(err, ErrNoAuthority) {
		t.Errorf("%v is not ErrNoAuthority", err)
	}
}

// A renewal applies to the next connection. An invalid one changes nothing and is logged once.
func TestRenewal(t *testing.T) {
	a := ca.New(t)
	c, first := issue(t, a, a.File)
	peer, _ := issue(t, a, a.File)
	var lines bytes.Buffer
	log := slog.New(slog.NewTextHandler(&lines, nil))
	check := func(want *big.Int, wantLog string) {
		t.Helper()
		lines.Reset()
		c.reload(log)
		c.reload(log)
		if gotSerial, _, err := connect(t, c.Server(), peer.Client()); err != nil || gotSerial.Cmp(want) != 0 {
			t.Errorf("got serial %v, %v, want %v", gotSerial, err, want)
		}
		if got := strings.Count(lines.String(), "\n"); wantLog == "" && got != 0 ||
			wantLog != "" && (got != 1 || !strings.Contains(lines.String(), wantLog)) {
			t.Errorf("log: %q, want one line with %q", lines.String(), wantLog)
		}
	}
	check(first, "")
	second := a.Issue(c.files.Cert, c.files.Key, 2*time.Hour)
	check(second, "was renewed")
	if left := time.Until(c.Expires()); left < 119*time.Minute || left > 2*time.Hour {
		t.Errorf("expires in %v", left)
	}
	a.Issue(c.files.Cert, c.files.Key, -time.Minute)
	check(second, "expired")
	ca.New(t).Issue(c.files.Cert, c.files.Key, time.Hour)
	check(second, "unknown authority")
	if err := os.Remove(c.files.Key); err != nil {
		t.Fatal(err)
	}
	check(second, "no such file")
	third := a.Issue(c.files.Cert, c.files.Key, time.Hour)
	check(third, "was renewed")
}

// During a CA rotation, a cluster trusts both CAs for a while and then only the new one.
func TestCARotation(t *testing.T) {
	before, after := ca.New(t), ca.New(t)
	trusted := filepath.Join(t.TempDir(), "both.pem")
	join := func(paths ...string) {
		t.Helper()
		var text []byte
		for _, p := range paths {
			part, err := os.ReadFile(p)
			if err != nil {
				t.Fatal(err)
			}
			text = append(text, part...)
		}
		if err := os.WriteFile(trusted, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	join(before.File)
	one, _ := issue(t, before, trusted)
	two, _ := issue(t, before, trusted)
	quiet := slog.New(slog.DiscardHandler)
	step := func(what string) {
		t.Helper()
		one.reload(quiet)
		two.reload(quiet)
		for _, pair := range [][2]*Certificate{{one, two}, {two, one}} {
			if _, serverErr, clientErr := connect(t, pair[0].Server(), pair[1].Client()); serverErr != nil || clientErr != nil {
				t.Errorf("%s: server %v, client %v", what, serverErr, clientErr)
			}
		}
	}
	step("before")
	oldClient := two.Client() // a peer that keeps its old certificate; see below
	kept := two.current.Load().pair
	join(before.File, after.File)
	step("both are trusted")
	after.Issue(one.files.Cert, one.files.Key, time.Hour)
	step("one has a new certificate")
	after.Issue(two.files.Cert, two.files.Key, time.Hour)
	step("both have new certificates")
	join(after.File)
	step("the old CA is removed")
	oldClient.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &kept, nil }
	if _, serverErr, _ := connect(t, one.Server(), oldClient); serverErr == nil {
		t.Error("a certificate from the old CA was accepted")
	}
}

func TestWatchReloadsRenewedCertificate(t *testing.T) {
	a := ca.New(t)
	c, _ := issue(t, a, "")
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { c.Watch(ctx, time.Millisecond, slog.New(slog.DiscardHandler)); close(done) }()
	defer func() { cancel(); <-done }()
	a.Issue(c.files.Cert, c.files.Key, 3*time.Hour)
	testwait.Eventually(t, "the renewed certificate", func() bool { return time.Until(c.Expires()) >= 2*time.Hour })
}
