package router

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/ports"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/listener"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		// fasthttp's clock and cleaners sleep for seconds before they notice that their work is over.
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*HostClient).connsCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*Client).mCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*TCPDialer).tcpAddrsClean"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"))
}

// fakeSession is a session in whatever state a test puts it.
type fakeSession struct {
	mu       sync.Mutex // guards what follows
	now      account.Snapshot
	changed  chan struct{}
	sendErr  error
	sent     []account.Message
	onSend   func() // before the answer
	onDelete func()
	reupload func(*account.Reupload) error
	uploaded string // content
	renew    error
	restart  error // of all orders
	contacts []account.Contact
	orders   []string // as they came
	linked   bool     // WhatsApp does not confirm a logout
	replayed bool     // messages were sent before
	told     []string // keys
	woken    atomic.Int32
}

func newFakeSession(s account.Snapshot) *fakeSession {
	return &fakeSession{now: s, changed: make(chan struct{})}
}

func (s *fakeSession) Snapshot() account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

func (s *fakeSession) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

func (s *fakeSession) to(now account.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = now
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *fakeSession) Do(_ context.Context, command account.Command) error {
	switch c := command.(type) {
	case *account.SendMessage:
		s.mu.Lock()
		s.sent = append(s.sent, c.Message)
		hook, err := s.onSend, s.sendErr
		s.mu.Unlock()
		if hook != nil {
			hook()
		}
		c.Sent = account.Sent{MessageID: "3EB0ID", Timestamp: time.Now(), Replayed: s.replayed}
		return err
	case *account.FindSend:
		c.Found = slices.ContainsFunc(s.messages(), func(m account.Message) bool { return m.Key == c.Key })
		return nil
	case *account.RenewQR:
		return s.renew
	case *account.Restart:
		return s.order("restart")
	case *account.Start:
		return s.order("start")
	case *account.Halt:
		return s.order("halt")
	case *account.ReadSettings:
		return s.order("heed")
	case *account.Reupload:
		return s.reupload(c)
	case *account.Upload:
		all, err := io.ReadAll(io.NewSectionReader(c.File.Content, 0, c.File.Size))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.uploaded = string(all)
		return err
	case *account.Delete:
		if c.Confirmed = true; s.onDelete != nil {
			s.onDelete()
		}
		return s.order("delete")
	case *account.Logout:
		c.Confirmed = !s.linked
		return s.order("logout")
	case *account.PairByCode:
		c.Pairing = account.Pairing{Method: account.ByPhoneCode, Code: "ABCD-EFGH"}
		return s.order("pair " + c.Phone)
	case *account.Check:
		c.Contacts = s.contacts
		return s.order("check " + strings.Join(c.Numbers, ",") + " " + c.Country)
	case *account.AnswerPasskey:
		return s.order("passkey")
	case *account.ConfirmPasskey:
		return s.order("confirm")
	}
	return fmt.Errorf("no command %T", command)
}

func (s *fakeSession) Answered(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told = append(s.told, key)
}

func (s *fakeSession) Wake()                   { s.woken.Add(1) }
func (s *fakeSession) Written(context.Context) {}

// order notes what was ordered.
func (s *fakeSession) order(what string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders = append(s.orders, what)
	return s.restart
}

func (s *fakeSession) messages() []account.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]account.Message(nil), s.sent...)
}

// world is what a router asks of the rest of its node.
type world struct {
	mu       sync.Mutex // guards what follows
	at       map[ownership.Cliente]account.OwnerLocation
	changed  chan struct{}
	session  account.Session
	localErr error
	ready    error
	away     error  // why WhatsApp is out of reach
	note     string // what this node cannot do for now
	known    bool
	vain     error
	asked    int // calls of Session
	orders   []string
	orderErr error
	events   *fakeEvents
	books
	shelf
}

func newWorld() *world {
	return &world{at: make(map[ownership.Cliente]account.OwnerLocation), changed: make(chan struct{}), known: true, events: &fakeEvents{}}
}

func (w *world) Locate(c ownership.Cliente) account.OwnerLocation {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.at[c]
}

func (w *world) Changed() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

func (w *world) InVain() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.vain
}

func (w *world) move(c ownership.Cliente, at account.OwnerLocation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.at[c] = at
	close(w.changed)
	w.changed = make(chan struct{})
}

// Running has what is Mine at once.
func (w *world) Running(c ownership.Cliente) (account.Session, ownership.Token, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.at[c].Mine || w.session == nil || w.localErr != nil {
		return nil, ownership.Token{}, false
	}
	return w.session, ownership.Token{Generation: 1, Revision: 7}, true
}

func (w *world) Session(context.Context, ownership.Cliente) (account.Session, ownership.Token, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.asked++
	return w.session, ownership.Token{Generation: 1, Revision: 7}, w.localErr
}

func (w *world) SetTarget(_ context.Context, c ownership.Cliente, node string) error {
	return w.order(fmt.Sprintf("%s to %q", c, node), node)
}

func (w *world) SetDrain(_ context.Context, node string, drain bool) error {
	return w.order(fmt.Sprintf("drain %s: %v", node, drain), node)
}

func (w *world) order(order, node string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if node == "nowhere" {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	if w.orderErr == nil {
		w.orders = append(w.orders, order)
	}
	return w.orderErr
}

func (w *world) Note() string                                           { return w.note }
func (w *world) Reachable() error                                       { return w.away }
func (w *world) Ready() error                                           { return w.ready }
func (w *world) Cluster() any                                           { return map[string]string{"nodes": "some"} }
func (w *world) Owner(c ownership.Cliente) any                          { return map[string]any{"cliente_id": c} }
func (w *world) Known(context.Context, ownership.Cliente) (bool, error) { return w.known, nil }

// running is a router with its ports open.
type running struct {
	*Router
	world                 *world
	public, trusted, peer string // addresses
}

// never is a limit that no test reaches. A request that waits for it fails its test after testwait.Timeout.
const never = time.Hour

// reservedAddress returns an address that no other test or process uses. It refuses connections unless the test listens on it.
func reservedAddress(t testing.TB) string {
	t.Helper()
	port, err := ports.Keep(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return port.Address()
}

// newRouter returns a router that doesn't listen yet. The short default limits are raised, so that a slow machine doesn't hit them.
func newRouter(t testing.TB, w *world, change func(*Config)) *Router {
	t.Helper()
	cfg := Config{Node: "n1", Version: "test", Operator: w, Orders: w, Webhooks: w.desk, Sessions: func() api.Sessions { return w },
		Stores: func() Stores { return Stores{&w.books, &w.books, &w.books, &w.books, &w.books} },
		Events: func() Events { return w.events }, MaxReconnections: 3, Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry()}
	cfg.Limits = Limits{Look: testwait.Timeout / 3, Read: testwait.Timeout}
	if change != nil {
		change(&cfg)
	}
	r, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.Open(w)
	return r
}

func start(t testing.TB, w *world, change func(*Config)) *running {
	t.Helper()
	return startSecure(t, w, change, nil)
}

// startSecure is start with a listener of the peer port that adds TLS; nil: plain.
func startSecure(t testing.TB, w *world, change func(*Config), secure func(net.Listener) net.Listener) *running {
	t.Helper()
	r := newRouter(t, w, change)
	run := &running{Router: r, world: w}
	var serving sync.WaitGroup
	var listeners []net.Listener
	for address, serve := range map[*string]func(net.Listener) error{&run.public: r.Serve, &run.trusted: r.ServeTrusted,
		&run.peer: r.ServePeer} {
		l, err := net.Listen("tcp", reservedAddress(t)) // so that no other test gets the port after a shutdown
		if err != nil {
			t.Fatal(err)
		}
		*address = l.Addr().String()
		if secure != nil && address == &run.peer {
			l = secure(l)
		}
		if address != &run.peer { // as at a node, connections wait for the rest of a refused request
			l = listener.Bound(l, "public", listener.Bounds{Most: 10000}, listener.NewMetrics(prometheus.NewRegistry()), r.log)
		}
		listeners = append(listeners, l)
		serving.Go(func() {
			if err := serve(l); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
		defer cancel()
		if err := r.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		for _, l := range listeners { // a Serve that comes after its Shutdown would serve on
			_ = l.Close()
		}
		serving.Wait()
	})
	return run
}

// answer is a response, read.
type answer struct {
	code   int
	header http.Header
	body   string
}

// said is what a refusal's body says, without what each one has.
func (a answer) said() string {
	return regexp.MustCompile(`,"retryable":(true|false),"request_id":"[^"]+"`).ReplaceAllString(a.body, "")
}

// ask makes a request with headers given as "Name: value".
func ask(t *testing.T, method, url, body string, headers ...string) answer {
	t.Helper()
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		request.Header.Add(name, value)
	}
	transport := &http.Transport{DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport, Timeout: testwait.Timeout}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer{response.StatusCode, response.Header, string(text)}
}

// askAsync makes a request in the background. The channel receives the response, or is closed if the request fails.
func askAsync(t *testing.T, method, url, body string, headers ...string) <-chan answer {
	done := make(chan answer, 1)
	go func() {
		defer close(done)
		done <- ask(t, method, url, body, headers...)
	}()
	return done
}
