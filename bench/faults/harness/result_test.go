package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
)

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		name    string
		fill    func(*Result)
		verdict string
		failed  bool
	}{
		{"nothing measured", func(*Result) {}, "PASS", false},
		{"no threshold", func(r *Result) { r.Record("x", 1e9, "ms") }, "PASS", false},
		{"at the threshold", func(r *Result) { r.AtMost("x", 10, "ms", 10) }, "PASS", false},
		{"above the threshold", func(r *Result) { r.AtMost("x", 10.1, "ms", 10) }, "MISSED TARGET", false},
		{"threshold without a value", func(r *Result) { r.AtMost("x", math.NaN(), "ms", 10) }, "MISSED TARGET", false},
		{"threshold without durations", func(r *Result) { r.RecordDurations("x", nil, 0, time.Second, 0) }, "MISSED TARGET", false},
		{"invariant holds", func(r *Result) { r.RequireZero("lost", 0) }, "PASS", false},
		{"invariant violated", func(r *Result) { r.RequireZero("lost", 1) }, "MISSED TARGET", true},
		{"scenario error", func(r *Result) { r.Err = "no" }, "ERROR", true},
	} {
		r := &Result{Scenario: "s"}
		c.fill(r)
		if r.Verdict() != c.verdict || r.Failed() != c.failed {
			t.Errorf("%s: got %s, failed %v; want %s, %v", c.name, r.Verdict(), r.Failed(), c.verdict, c.failed)
		}
		if !strings.HasPrefix(r.String(), c.verdict+" s: ") {
			t.Errorf("%s: summary %q doesn't start with the verdict", c.name, r)
		}
		if _, err := json.Marshal(r); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestResultKeepsItsJSONFormat(t *testing.T) {
	r := &Result{Scenario: "s", Started: time.Unix(0, 0).UTC(), Took: 1.5, Notes: []string{"note"}, Err: "failed"}
	r.Record("sends", 7, "")
	r.AtMost("gap", math.NaN(), "ms", 10)
	r.RequireZero("lost", 0)
	const want = `{"scenario":"s","begun":"1970-01-01T00:00:00Z","took_s":1.5,"figures":[{"name":"sends","value":7},` +
		`{"name":"gap","value":null,"unit":"ms","bar":10},{"name":"lost","value":0,"bar":0,"promise":true}],"notes":["note"],"error":"failed"}`
	if got, err := json.Marshal(r); string(got) != want || err != nil {
		t.Errorf("got %s, %v\nwant %s", got, err, want)
	}
}

func TestErrorsAreCountedByKind(t *testing.T) {
	rejection := &cluster.APIError{Call: "POST /send", Status: 503, Code: "STORE_UNAVAILABLE"}
	reset := &net.OpError{Op: "read", Err: syscall.ECONNRESET, Addr: &net.TCPAddr{Port: 1}}
	for _, c := range []struct {
		err  error
		want string
	}{
		{rejection, "POST /send: 503 STORE_UNAVAILABLE"},
		{fmt.Errorf("try 3: %w", rejection), "POST /send: 503 STORE_UNAVAILABLE"},
		{&url.Error{Op: "Post", URL: "http://127.0.0.1:1/send", Err: reset}, "read: connection reset by peer"},
		{&url.Error{Op: "Post", URL: "http://127.0.0.1:1/send", Err: context.DeadlineExceeded}, "timeout"},
		{&url.Error{Op: "Post", URL: "http://127.0.0.1:1/send", Err: io.EOF}, "EOF"},
	} {
		if got := ErrorKind(c.err); got != c.want {
			t.Errorf("ErrorKind(%v) = %q, want %q", c.err, got, c.want)
		}
	}
}

func TestTotals(t *testing.T) {
	good, badExits := &Result{Scenario: "a"}, &Result{Scenario: "a"}
	for n, r := range []*Result{good, badExits} {
		r.Record("sends", 10, "")
		r.Record("wait", 7, "ms")
		r.RequireZero("lost", n)
		r.AtMost("most logins of one device in 10 s", 1, "", maxLogins)
	}
	if got, want := Totals("a", []*Result{good, badExits, {Scenario: "b"}}), "TOTAL a: 2 runs, 1 failed, sends 20, lost 1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
