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

func (s *fakeSession) tolds() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.told)
}

// sent are the keys of what was sent.
func (s *fakeSession) keys() (list []string) {
	for _, m := range s.messages() {
		list = append(list, m.Key)
	}
	return list
}

const toldBody = `{"to":"5491100000001","message":"hola"}`

// Once the answer to a send without a key has been written, its owner hears of it, wherever it is.
func TestTheOwnerGetsReports(t *testing.T) {
	t.Parallel()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	here, there := newWorld(), newWorld()
	here.session, there.session = newFakeSession(account.Snapshot{}), session
	owner := start(t, there, nil)
	first := start(t, here, nil)
	there.move(51, account.OwnerLocation{Owner: "n2", Mine: true})
	here.move(51, account.OwnerLocation{Owner: "n2", Address: owner.peer})
	for i, base := range []string{owner.public, first.public, first.public,
		first.public} { // the first forward is by HTTP, the last by a stream
		if i == 3 {
			testwait.Eventually(t, "a stream", func() bool { return first.toNodes.Streams(owner.peer) })
		}
		a := ask(t, http.MethodPost, "http://"+base+"/send", toldBody, "X-Cliente-Id: 51")
		if a.code != 200 || a.header.Get("X-Session-Tell") != "" {
			t.Fatalf("%+v", a)
		}
		testwait.Eventually(t, fmt.Sprint("word of send ", i), func() bool { return len(session.tolds()) == i+1 })
	}
	if keys := session.keys(); !slices.Equal(keys, session.tolds()) || !autokey.Is(keys[0]) {
		t.Errorf("sent %q, told %q", keys, session.tolds())
	}
	// A caller's own key needs no word, and a caller cannot make a key that looks minted.
	if a := ask(t, http.MethodPost, "http://"+owner.public+"/send", toldBody, "X-Cliente-Id: 51", "Idempotency-Key: mine"); a.code != 200 ||
		a.header.Get("X-Session-Tell") != "" {
		t.Errorf("%+v", a)
	}
	if a := ask(t, http.MethodPost, "http://"+owner.public+"/send", toldBody, "X-Cliente-Id: 51",
		"Idempotency-Key: "+autokey.NewKey()); a.code != 400 {
		t.Errorf("%+v", a)
	}
}

// Nobody is told of an answer that leaves the outcome open, or that nobody reads.
func TestNoReportWithoutACaller(t *testing.T) {
	t.Parallel()
	w := newWorld()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	w.session = session
	run := start(t, w, nil)
	w.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	for _, err := range []error{ownership.ErrUnknownOutcome, account.ErrStoreUnavailable, account.ErrBusy} {
		session.mu.Lock()
		session.sendErr = err
		session.mu.Unlock()
		if a := ask(t, http.MethodPost, "http://"+run.public+"/send", toldBody, "X-Cliente-Id: 51"); a.code < 500 ||
			a.header.Get("X-Session-Tell") != "" {
			t.Errorf("%v: %+v", err, a)
		}
	}
	hungUp, answered := make(chan struct{}), make(chan struct{})
	session.mu.Lock()
	session.sendErr, session.onSend = nil, func() { <-hungUp; close(answered) }
	session.mu.Unlock()
	conn, err := net.Dial("tcp", run.public)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(toldBody), toldBody)
	testwait.Eventually(t, "the send to begin", func() bool { return len(session.messages()) == 4 })
	_ = conn.Close()
	time.Sleep(50 * time.Millisecond) // until the other side of the loopback has noticed; later would only make the test pass by chance
	close(hungUp)
	<-answered
	session.mu.Lock()
	session.onSend = nil
	session.mu.Unlock()
	// What comes later is told; so the one before was passed over.
	conn, err = net.Dial("tcp", run.public)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(toldBody), toldBody)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil || response.StatusCode != 200 {
		t.Fatal(response, err)
	}
	testwait.Eventually(t, "word of the last send", func() bool { return len(session.tolds()) == 1 })
	if keys := session.keys(); session.tolds()[0] != keys[4] {
		t.Errorf("told %q of %q", session.tolds(), keys)
	}
}

// Callers who speak TLS have their answers, too; one that has ended its side has none, though its last words are unread.
func TestTheOwnerGetsReportsByTLS(t *testing.T) {
	t.Parallel()
	w := newWorld()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	w.session, w.at[51] = session, account.OwnerLocation{Owner: "n1", Mine: true}
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait) // after the shutdown
	run := start(t, w, nil)
	a := ca.New(t)
	both := sideOf(t, a, a)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serving.Go(func() {
		if err := run.Serve(tls.NewListener(l, both.server)); err != nil {
			t.Error(err)
		}
	})
	send := func() *tls.Conn {
		conn, err := tls.Dial("tcp", l.Addr().String(), both.client)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n%s", len(toldBody), toldBody)
		return conn
	}
	leaves, left := make(chan struct{}), make(chan struct{})
	session.onSend = func() { <-leaves; close(left) }
	conn := send()
	testwait.Eventually(t, "the send to begin", func() bool { return len(session.messages()) == 1 })
	if err := conn.CloseWrite(); err != nil { // the end of TLS, and that of TCP
		t.Fatal(err)
	}
	if err := conn.NetConn().(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	time.Sleep(50 * time.Millisecond) // as above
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
	testwait.Eventually(t, "a report of the send whose caller stays", func() bool { return len(session.tolds()) > 0 })
	if keys := session.keys(); !slices.Equal(keys[1:], session.tolds()) {
		t.Errorf("sent %q, told %q", keys, session.tolds())
	}
}

// moved is a cliente that three nodes know of: the caller's, the one that answered, and the next owner.
func moved(t *testing.T) (first, second, third *running, answered, next *fakeSession) {
	answered, next = newFakeSession(account.Snapshot{State: account.Ready}), newFakeSession(account.Snapshot{State: account.Ready})
	for at, session := range map[**running]*fakeSession{&first: newFakeSession(account.Snapshot{}), &second: answered, &third: next} {
		w := newWorld()
		w.session = session
		*at = start(t, w, nil)
	}
	second.world.move(51, account.OwnerLocation{Owner: "n2", Mine: true})
	first.world.move(51, account.OwnerLocation{Owner: "n2", Address: second.peer, Epoch: ownership.Token{Generation: 1, Revision: 7}})
	return first, second, third, answered, next
}

// A report follows the cliente to its next owner, if it moves while the answer is written.
func TestReportsFollowTheCliente(t *testing.T) {
	t.Parallel()
	for _, byStream := range []bool{false, true} {
		first, second, third, answered, next := moved(t)
		if byStream {
			if a := ask(t, http.MethodGet, "http://"+first.public+"/status", "", cliente); a.code != 200 {
				t.Fatalf("%+v", a)
			}
			testwait.Eventually(t, "a stream", func() bool { return first.toNodes.Streams(second.peer) })
		}
		answered.onSend = func() { second.world.move(51, account.OwnerLocation{}) } // nobody's for a moment
		if a := ask(t, http.MethodPost, "http://"+first.public+"/send", toldBody, cliente); a.code != 200 {
			t.Fatalf("%+v", a)
		}
		testwait.Eventually(t, "the report waits for an owner", func() bool { return second.reports.waits() })
		second.world.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer, Epoch: ownership.Token{Generation: 1, Revision: 8}})
		testwait.Eventually(t, "the report has reached a node without the session", func() bool { return third.reports.waits() })
		third.world.move(51, account.OwnerLocation{Owner: "n3", Mine: true})
		testwait.Eventually(t, "the next owner gets it", func() bool { return len(next.tolds()) == 1 })
		if keys := answered.keys(); !slices.Equal(keys, next.tolds()) || len(answered.tolds()) != 0 {
			t.Errorf("sent %q, told %q, and the former owner %q", keys, next.tolds(), answered.tolds())
		}
	}
}

// An owner whose process ends may not have stored the latest reports: the next owner gets them too.
func TestLatestReportsReachTheNextOwner(t *testing.T) {
	t.Parallel()
	first, second, third, answered, next := moved(t)
	if a := ask(t, http.MethodPost, "http://"+first.public+"/send", toldBody, cliente); a.code != 200 {
		t.Fatalf("%+v", a)
	}
	testwait.Eventually(t, "the owner is told", func() bool { return len(answered.tolds()) == 1 })
	first.Forsake(second.peer) // which stands in the directory for a moment more
	third.world.move(51, account.OwnerLocation{Owner: "n3", Mine: true})
	first.world.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer, Epoch: ownership.Token{Generation: 1, Revision: 8}})
	testwait.Eventually(t, "the next owner gets it", func() bool { return len(next.tolds()) == 1 })
	if !slices.Equal(answered.tolds(), next.tolds()) {
		t.Errorf("told %q, then %q", answered.tolds(), next.tolds())
	}
}

// Two nodes that take each other for the owner don't pass a report to and fro: one that comes back goes no further.
func TestAReportIsPassedOnOnce(t *testing.T) {
	t.Parallel()
	var w reports
	one := report{cliente: 51, key: "key", since: time.Now()}
	if !w.await([]report{one}) || len(w.take()) != 1 || w.take() != nil {
		t.Fatal("a report is not passed on")
	}
	if w.await([]report{one}) {
		t.Error("it is passed on again")
	}
}

func (w *reports) waits() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.passing
}

// restless is a directory that changes all the time, and takes a millisecond to look a cliente up.
type restless struct {
	*world
	looks atomic.Int64
}

func (*restless) Changed() <-chan struct{} {
	changed := make(chan struct{})
	close(changed)
	return changed
}

func (d *restless) Running(ownership.Cliente) (account.Session, ownership.Token, bool) {
	d.looks.Add(1)
	time.Sleep(time.Millisecond)
	return nil, ownership.Token{}, false
}

// Reports that wait for their next owners leave the processor to the takeover.
func TestReportsLeaveTheProcessor(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), nil)
	d := &restless{world: newWorld()}
	r.Open(d)
	r.passReports(report{cliente: 51, key: "key", since: time.Now()})
	begun := time.Now()
	time.Sleep(300 * time.Millisecond) // all of them would be spent on looking
	testwait.Eventually(t, "a look", func() bool { return d.looks.Load() > 0 })
	if n, took := d.looks.Load(), time.Since(begun); n > 20+took.Milliseconds()/3 {
		t.Errorf("%d looks of a millisecond in %v", n, took)
	}
}

// Reports that were passed on are forgotten, also while others wait all the time.
func TestReportsAreForgotten(t *testing.T) {
	t.Parallel()
	w := reports{passed: map[string]time.Time{"old": time.Now().Add(-2 * passTime)}}
	if !w.await([]report{{cliente: 51, key: "key", since: time.Now()}}) || len(w.take()) != 1 {
		t.Fatal("a report is not passed on")
	}
	if _, there := w.passed["old"]; there || len(w.passed) != 1 {
		t.Errorf("it still knows %v", w.passed)
	}
	w.take()
}
