package router

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func (s *fakeSession) reportedKeys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.delivered)
}

// keys returns the idempotency keys of the sent messages.
func (s *fakeSession) keys() (list []string) {
	for _, m := range s.messages() {
		list = append(list, m.Key)
	}
	return list
}

const keylessBody = `{"to":"5491100000001","message":"hola"}`

// Once the response to a send without a key is written, the owner gets a report, on any node.
func TestTheOwnerGetsReports(t *testing.T) {
	t.Parallel()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	here, there := newFixture(), newFixture()
	here.session, there.session = newFakeSession(account.Snapshot{}), session
	owner := start(t, there, nil)
	first := start(t, here, nil)
	there.move(51, account.OwnerLocation{Owner: "n2", Mine: true})
	here.move(51, account.OwnerLocation{Owner: "n2", Address: owner.peer})
	for i, base := range []string{owner.public, first.public, first.public,
		first.public} { // the last request uses an open stream
		if i == 3 {
			testwait.Eventually(t, "a stream to the owner", func() bool { return first.peerClient.HasStream(owner.peer) })
		}
		a := fetch(t, http.MethodPost, "http://"+base+"/send", keylessBody, "X-Cliente-Id: 51")
		if a.code != 200 || a.header.Get("X-Session-Tell") != "" {
			t.Fatalf("%+v", a)
		}
		testwait.Eventually(t, fmt.Sprint("the report of send ", i), func() bool { return len(session.reportedKeys()) == i+1 })
	}
	if keys := session.keys(); !slices.Equal(keys, session.reportedKeys()) || !autokey.Is(keys[0]) {
		t.Errorf("sent %q, reported %q", keys, session.reportedKeys())
	}
	// A caller's own key needs no report, and a caller can't use a key that looks generated.
	if a := fetch(t, http.MethodPost, "http://"+owner.public+"/send", keylessBody, "X-Cliente-Id: 51",
		"Idempotency-Key: mine"); a.code != 200 ||
		a.header.Get("X-Session-Tell") != "" {
		t.Errorf("%+v", a)
	}
	if a := fetch(t, http.MethodPost, "http://"+owner.public+"/send", keylessBody, "X-Cliente-Id: 51",
		"Idempotency-Key: "+autokey.NewKey()); a.code != 400 {
		t.Errorf("%+v", a)
	}
}

// There is no report if the outcome is unknown, or if the caller has disconnected.
func TestNoReportWithoutACaller(t *testing.T) {
	t.Parallel()
	w := newFixture()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	w.session = session
	run := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	for _, err := range []error{ownership.ErrUnknownOutcome, account.ErrStoreUnavailable, account.ErrBusy} {
		session.mu.Lock()
		session.sendErr = err
		session.mu.Unlock()
		if a := fetch(t, http.MethodPost, "http://"+run.public+"/send", keylessBody, "X-Cliente-Id: 51"); a.code < 500 ||
			a.header.Get("X-Session-Tell") != "" {
			t.Errorf("%v: %+v", err, a)
		}
	}
	hungUp, responded := make(chan struct{}), make(chan struct{})
	session.mu.Lock()
	session.sendErr, session.onSend = nil, func() { <-hungUp; close(responded) }
	session.mu.Unlock()
	conn, err := net.Dial("tcp", run.public)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(keylessBody), keylessBody)
	testwait.Eventually(t, "the send to start", func() bool { return len(session.messages()) == 4 })
	_ = conn.Close()
	time.Sleep(50 * time.Millisecond) // let the close reach the server's socket, which the test can't observe
	close(hungUp)
	<-responded
	session.mu.Lock()
	session.onSend = nil
	session.mu.Unlock()
	// The next send is reported, which shows that the previous one was skipped.
	conn, err = net.Dial("tcp", run.public)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(keylessBody), keylessBody)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil || response.StatusCode != 200 {
		t.Fatal(response, err)
	}
	testwait.Eventually(t, "the report of the last send", func() bool { return len(session.reportedKeys()) == 1 })
	if keys := session.keys(); session.reportedKeys()[0] != keys[4] {
		t.Errorf("reported %q of the sends %q", session.reportedKeys(), keys)
	}
}

// Over TLS, a caller that has closed its side gets no report, even though its close_notify alert is still unread.
func TestReportsOverTLS(t *testing.T) {
	t.Parallel()
	w := newFixture()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	w.session, w.locations[51] = session, account.OwnerLocation{Owner: "n1", Mine: true}
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait) // after the shutdown
	run := start(t, w, nil)
	a := ca.New(t)
	both := newTLS(t, a, a)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	testwait.Serve(t, &serving, tls.NewListener(l, both.server), run.Serve)
	send := func() *tls.Conn {
		conn, err := tls.Dial("tcp", l.Addr().String(), both.client)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(keylessBody), keylessBody)
		return conn
	}
	leaves, left := make(chan struct{}), make(chan struct{})
	session.onSend = func() { <-leaves; close(left) }
	conn := send()
	testwait.Eventually(t, "the send to start", func() bool { return len(session.messages()) == 1 })
	if err := conn.CloseWrite(); err != nil { // close TLS, then TCP
		t.Fatal(err)
	}
	if err := conn.NetConn().(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	time.Sleep(50 * time.Millisecond) // let the close reach the server's socket
	close(leaves)
	<-left
	session.mu.Lock()
	session.onSend = nil
	session.mu.Unlock()
	if response, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || response.StatusCode != 200 {
		t.Fatal(response, err)
	}
	_ = conn.Close()
	conn = send()
	defer conn.Close()
	if response, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || response.StatusCode != 200 {
		t.Fatal(response, err)
	}
	testwait.Eventually(t, "the report of the second send", func() bool { return len(session.reportedKeys()) > 0 })
	if keys := session.keys(); !slices.Equal(keys[1:], session.reportedKeys()) {
		t.Errorf("sent %q, reported %q", keys, session.reportedKeys())
	}
}

// startThreeNodes starts a forwarding node, the owner of account 51, and its next owner.
func startThreeNodes(t *testing.T) (first, second, third *testNode, responded, next *fakeSession) {
	responded, next = newFakeSession(account.Snapshot{State: account.Ready}), newFakeSession(account.Snapshot{State: account.Ready})
	for at, session := range map[**testNode]*fakeSession{&first: newFakeSession(account.Snapshot{}), &second: responded, &third: next} {
		w := newFixture()
		w.session = session
		*at = start(t, w, nil)
	}
	second.fixture.move(51, account.OwnerLocation{Owner: "n2", Mine: true})
	first.fixture.move(51, account.OwnerLocation{Owner: "n2", Address: second.peer, Epoch: ownership.Token{Generation: 1, Revision: 7}})
	return first, second, third, responded, next
}

// If the account moves while the response is written, the report follows it to the next owner.
func TestReportsFollowTheAccount(t *testing.T) {
	t.Parallel()
	for _, byStream := range []bool{false, true} {
		first, second, third, responded, next := startThreeNodes(t)
		if byStream {
			if a := fetch(t, http.MethodGet, "http://"+first.public+"/status", "", cliente); a.code != 200 {
				t.Fatalf("%+v", a)
			}
			testwait.Eventually(t, "a stream to the owner", func() bool { return first.peerClient.HasStream(second.peer) })
		}
		responded.onSend = func() { second.fixture.move(51, account.OwnerLocation{}) } // briefly without an owner
		if a := fetch(t, http.MethodPost, "http://"+first.public+"/send", keylessBody, cliente); a.code != 200 {
			t.Fatalf("%+v", a)
		}
		testwait.Eventually(t, "the report to wait for an owner", func() bool { return second.reports.isRelaying() })
		second.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer, Epoch: ownership.Token{Generation: 1, Revision: 8}})
		testwait.Eventually(t, "the report to reach the next owner's node", func() bool { return third.reports.isRelaying() })
		third.fixture.move(51, account.OwnerLocation{Owner: "n3", Mine: true})
		testwait.Eventually(t, "the next owner's session to get the report", func() bool { return len(next.reportedKeys()) == 1 })
		if keys := responded.keys(); !slices.Equal(keys, next.reportedKeys()) || len(responded.reportedKeys()) != 0 {
			t.Errorf("sent %q, reported %q to the next owner and %q to the former one", keys, next.reportedKeys(), responded.reportedKeys())
		}
	}
}

// An owner that exits may not have stored its latest reports, so the next owner gets them too.
func TestLatestReportsReachTheNextOwner(t *testing.T) {
	t.Parallel()
	first, second, third, responded, next := startThreeNodes(t)
	if a := fetch(t, http.MethodPost, "http://"+first.public+"/send", keylessBody, cliente); a.code != 200 {
		t.Fatalf("%+v", a)
	}
	testwait.Eventually(t, "the owner to get the report", func() bool { return len(responded.reportedKeys()) == 1 })
	first.Disconnect(second.peer) // the directory still lists it briefly
	third.fixture.move(51, account.OwnerLocation{Owner: "n3", Mine: true})
	first.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer, Epoch: ownership.Token{Generation: 1, Revision: 8}})
	testwait.Eventually(t, "the next owner to get the report", func() bool { return len(next.reportedKeys()) == 1 })
	if !slices.Equal(responded.reportedKeys(), next.reportedKeys()) {
		t.Errorf("the first owner got %q, the next one %q", responded.reportedKeys(), next.reportedKeys())
	}
}

// Otherwise, two nodes that each consider the other the owner would relay a report forever.
func TestReportIsRelayedOnlyOnce(t *testing.T) {
	t.Parallel()
	var w reports
	first := report{cliente: 51, key: "key", since: time.Now()}
	if !w.enqueue([]report{first}) || len(w.take()) != 1 || w.take() != nil {
		t.Fatal("the report was not relayed")
	}
	if w.enqueue([]report{first}) {
		t.Error("the report was relayed twice")
	}
}

func (r *reports) isRelaying() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.relaying
}

// busyDirectory changes constantly, and takes a millisecond per lookup.
type busyDirectory struct {
	*fixture
	lookups atomic.Int64
}

func (*busyDirectory) Changed() <-chan struct{} {
	changed := make(chan struct{})
	close(changed)
	return changed
}

func (d *busyDirectory) Running(ownership.Cliente) (account.Session, ownership.Token, bool) {
	d.lookups.Add(1)
	time.Sleep(time.Millisecond)
	return nil, ownership.Token{}, false
}

// Waiting reports must leave CPU time for the takeover.
func TestWaitingReportsUseLittleCPU(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	d := &busyDirectory{fixture: newFixture()}
	r.Open(d)
	r.relayReports(report{cliente: 51, key: "key", since: time.Now()})
	started := time.Now()
	time.Sleep(300 * time.Millisecond) // without pauses, all of this time would go to lookups
	testwait.Eventually(t, "a lookup", func() bool { return d.lookups.Load() > 0 })
	if n, elapsed := d.lookups.Load(), time.Since(started); n > 20+elapsed.Milliseconds()/3 {
		t.Errorf("%d lookups of 1 ms in %v, want about a fifth of the time", n, elapsed)
	}
}

// Old relayed reports are pruned even while others are waiting.
func TestRelayedReportsArePruned(t *testing.T) {
	t.Parallel()
	w := reports{relayed: map[string]time.Time{"old": time.Now().Add(-2 * relayTimeout)}}
	if !w.enqueue([]report{{cliente: 51, key: "key", since: time.Now()}}) || len(w.take()) != 1 {
		t.Fatal("the report was not relayed")
	}
	if _, there := w.relayed["old"]; there || len(w.relayed) != 1 {
		t.Errorf("got the relayed keys %v, want only the new one", w.relayed)
	}
	w.take()
}
