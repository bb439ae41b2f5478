package etcd

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"session-manager/node/cluster/etcd/etcdtest"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// authServer starts an etcd whose password check is fast even with the race detector.
func authServer(t *testing.T, dir string) *etcdtest.Server {
	t.Helper()
	return embeddedIn(t, dir, func(c *embed.Config) { c.BcryptCost = 4 }) // bcrypt's minimum
}

// enableAuth turns on authentication. The user "node" may read and write only under /test/.
func enableAuth(t *testing.T, c *clientv3.Client) {
	t.Helper()
	ctx := testContext(t)
	var errs []error
	add := func(_ any, err error) { errs = append(errs, err) }
	add(c.UserAdd(ctx, "root", "root"))
	add(c.UserGrantRole(ctx, "root", "root"))
	add(c.RoleAdd(ctx, "node"))
	add(c.RoleGrantPermission(ctx, "node", "/test/", clientv3.GetPrefixRangeEnd("/test/"), clientv3.PermissionType(clientv3.PermReadWrite)))
	add(c.UserAdd(ctx, "node", "secret"))
	add(c.UserGrantRole(ctx, "node", "node"))
	add(c.AuthEnable(ctx))
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func userClient(t *testing.T, endpoint, prefix, password string, timing ownership.Timing) *Client {
	t.Helper()
	c, err := Open(Config{
		Endpoints: []string{endpoint}, Prefix: prefix, Username: "node", Password: password,
		Timing: timing, Log: quiet,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestUserAndPassword(t *testing.T) {
	dir := t.TempDir()
	e := authServer(t, dir)
	enableAuth(t, patientClient(t, e.Endpoint()).remote)
	relay := newRelay(t, e.Endpoint())
	ctx := testContext(t)
	c := userClient(t, relay.address(), "/test/", "secret", patientTiming())
	lease := grant(t, c)
	if _, err := c.Renew(ctx, lease); err != nil {
		t.Errorf("renew: %v", err)
	}
	v := watch(t, userClient(t, relay.address(), "/test/", "secret", ownership.DefaultTiming())) // it reloads at the interval Renew
	if _, err := c.CreateOwner(ctx, 5, lease, me); err != nil {
		t.Fatal(err)
	}
	if ev := next(t, v); ev.Kind != OwnerSet {
		t.Errorf("%+v", ev)
	}

	elsewhere := userClient(t, e.Endpoint(), "/elsewhere/", "secret", patientTiming())
	_, err := elsewhere.CreateOwner(ctx, 5, lease, me)
	wantErr(t, "outside of the user's prefix", err, rpctypes.ErrPermissionDenied)
	if errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("a rejected request has an unknown outcome: %v", err)
	}
	wantErr(t, "wrong password", userClient(t, e.Endpoint(), "/test/", "wrong", patientTiming()).Ping(ctx), rpctypes.ErrAuthFailed)

	// A restart invalidates the server's tokens. The first request afterwards gets a new one automatically.
	relay.cut()
	e.Close()
	e = authServer(t, dir)
	t.Cleanup(relay.cut) // before the server closes, which would wait for the watch
	relay.to(e.Endpoint())
	testwait.Eventually(t, "a request to succeed", func() bool {
		_, err := c.CreateOwner(ctx, 6, lease, me)
		if err != nil && !errors.Is(err, ErrUnreachable) && !errors.Is(err, ownership.ErrUnknownOutcome) {
			t.Fatal(err)
		}
		return err == nil
	})
	if ev := next(t, v); ev.Kind != OwnerSet || ev.Cliente != 6 {
		t.Errorf("the view: %+v", ev)
	}
}

// Open with a user name doesn't wait for a server, and the client works once there is one.
func TestOpenBeforeTheServer(t *testing.T) {
	t.Parallel()
	relay := newRelay(t, "")
	c := userClient(t, relay.address(), "/test/", "secret", patientTiming())
	short, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
	defer cancel()
	wantErr(t, "ping", c.Ping(short), ErrUnreachable)
	e := authServer(t, t.TempDir())
	enableAuth(t, patientClient(t, e.Endpoint()).remote)
	relay.to(e.Endpoint())
	testwait.Eventually(t, "a request to succeed", func() bool { return c.Ping(testContext(t)) == nil })
}

func TestTLS(t *testing.T) {
	t.Parallel()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(certificate)
	endpoint := terminateTLS(t, embedded(t).Endpoint(), tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
	ctx := testContext(t)
	for _, test := range []struct {
		name   string
		tls    *tls.Config
		want   error
		timing ownership.Timing
	}{
		{"trusted", &tls.Config{RootCAs: roots}, nil, patientTiming()},
		{"untrusted", &tls.Config{RootCAs: x509.NewCertPool()}, ErrUnreachable, ownership.DefaultTiming()},
	} {
		c, err := Open(Config{Endpoints: []string{endpoint}, TLS: test.tls, Timing: test.timing, Log: quiet})
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Ping(ctx); !errors.Is(err, test.want) {
			t.Errorf("%s: %v", test.name, err)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}

// terminateTLS starts a TLS proxy in front of target.
func terminateTLS(t *testing.T, target string, certificate tls.Certificate) (endpoint string) {
	t.Helper()
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"h2"}})
	if err != nil {
		t.Fatal(err)
	}
	var work sync.WaitGroup
	work.Go(func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", strings.TrimPrefix(target, "http://"))
			if err != nil {
				_ = near.Close()
				continue
			}
			work.Go(func() { _, _ = io.Copy(far, near); _ = far.Close() })
			work.Go(func() { _, _ = io.Copy(near, far); _ = near.Close() })
		}
	})
	t.Cleanup(func() { _ = l.Close(); work.Wait() })
	return "https://" + l.Addr().String()
}

// The password file is read at each login, so it can be changed while nodes run. Until it is updated, errors point to
// it.
func TestPasswordFileIsReread(t *testing.T) {
	t.Parallel()
	e := authServer(t, t.TempDir())
	enableAuth(t, patientClient(t, e.Endpoint()).remote)
	root, err := Open(Config{Endpoints: []string{e.Endpoint()}, Prefix: "/test/", Username: "root", Password: "root",
		Timing: patientTiming(), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	file := filepath.Join(t.TempDir(), "password")
	put := func(password string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(password+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put("secret")
	c, err := Open(Config{Endpoints: []string{e.Endpoint()}, Prefix: "/test/", Username: "node", PasswordFile: file,
		Timing: patientTiming(), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	ctx := testContext(t)
	lease := grant(t, c)
	if _, err := root.remote.UserChangePassword(ctx, "node", "other"); err != nil {
		t.Fatal(err)
	}
	var rejected *RejectedError
	for what, call := range map[string]func() error{
		"renew":  func() error { _, err := c.Renew(ctx, lease); return err },
		"create": func() error { _, err := c.CreateOwner(ctx, 5, lease, me); return err },
	} {
		err := call()
		if !errors.As(err, &rejected) || !strings.Contains(err.Error(), "--etcd-password-file") ||
			strings.Contains(err.Error(), "check that it is running") || errors.Is(err, ownership.ErrUnknownOutcome) {
			t.Errorf("%s: %v", what, err)
		}
	}
	put("other")
	if _, err := c.Renew(ctx, lease); err != nil {
		t.Errorf("renew: %v", err)
	}
	if _, err := c.CreateOwner(ctx, 5, lease, me); err != nil {
		t.Errorf("create: %v", err)
	}
}
