package media

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

var sampleFile = []byte("%PDF-1.4 sample")

func newTestShared(t *testing.T) *Shared {
	t.Helper()
	sh, err := NewShared(nil, Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sh.Close)
	return sh
}

func TestFetchIdentifiesItself(t *testing.T) {
	sh := newTestShared(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.UserAgent() != "session-manager" || r.Header.Get("Accept") != "*/*":
			w.WriteHeader(http.StatusForbidden)
		case r.URL.Path == "/moved":
			http.Redirect(w, r, "/file", http.StatusFound)
		default:
			_, _ = w.Write(sampleFile)
		}
	}))
	defer server.Close()
	f, err := sh.fetch(t.Context(), server.URL+"/moved")
	if err != nil {
		t.Fatal(err)
	}
	_ = f.Close()
}

func TestFetchErrorsArePermanentOrTemporary(t *testing.T) {
	sh := newTestShared(t)
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case "/app":
			http.Redirect(w, r, "app:open", http.StatusFound)
		case "/dropped":
			panic(http.ErrAbortHandler)
		case "/short":
			w.Header().Set("Content-Length", "100")
			_, _ = w.Write(sampleFile)
		default:
			status, _ := strconv.Atoi(r.URL.Path[1:])
			w.WriteHeader(status)
		}
	})
	plain, untrusted := httptest.NewServer(handler), httptest.NewTLSServer(handler)
	defer plain.Close()
	defer untrusted.Close()
	check := func(url string, permanent bool) {
		t.Helper()
		_, err := sh.fetch(t.Context(), url)
		if got, ok := errors.AsType[*account.FetchError](err); !ok || got.Permanent != permanent {
			t.Errorf("%s: %#v, want permanent: %t", url, err, permanent)
		}
	}
	for _, path := range []string{"/200", "/204", "/401", "/403", "/404", "/410", "/loop", "/app"} {
		check(plain.URL+path, true)
	}
	for _, path := range []string{"/202", "/408", "/429", "/500", "/503", "/dropped", "/short"} {
		check(plain.URL+path, false)
	}
	check(untrusted.URL+"/200", true)
	check(strings.Replace(plain.URL, "http:", "https:", 1)+"/200", true)
	check("http://no..name/", true) // the resolver rejects this name without a query
	sh.Fetcher = NewFetcher(netguard.New(false))
	check(plain.URL+"/503", true)
}

// A caller can measure a timeout anyway. Other failures of the name server must look like a private name; see netguard.ErrPrivate.
func TestLookupTimeoutsAreTemporaryBehindTheGate(t *testing.T) {
	for failure, permanent := range map[error]bool{os.ErrDeadlineExceeded: false, errors.New("server misbehaving"): true} {
		resolver := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, failure }}
		_, err := netguard.New(false).Dialer(net.Dialer{Resolver: resolver})(t.Context(), "tcp", "files.example:80")
		if isPermanentError(err) != permanent || errors.Is(err, netguard.ErrPrivate) != permanent {
			t.Errorf("%v: got %v, want permanent: %t", failure, err, permanent)
		}
		if _, ok := errors.AsType[*net.DNSError](err); ok {
			t.Errorf("%v: the error has the name server's address: %v", failure, err)
		}
	}
}
