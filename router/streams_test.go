package router

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// fakeEvents is the event log of account 51.
type fakeEvents struct {
	feeds events.Feeds

	mu      sync.Mutex // guards the fields below
	rows    []account.Event
	expired int64
	epoch   string // for new events; "1.7" if empty
	sent    map[string]account.Ack

	indexing bool // the index lacks older events
}

// own makes this node the owner of account 51 until the hold ends.
func (f *fakeEvents) own(t *testing.T) (*events.Feed, *ownership.Hold) {
	t.Helper()
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 7}, lease)
	feed := f.feeds.Open(hold)
	feed.Attach(f)
	f.mu.Lock()
	defer f.mu.Unlock()
	feed.Advance(int64(len(f.rows)))
	return feed, hold
}

// put stores an event, and publishes it to feed unless that is nil.
func (f *fakeEvents) put(feed *events.Feed, text string) {
	f.mu.Lock()
	e := account.Event{ID: "evt_" + text, Sequence: int64(len(f.rows)) + 1, Name: "message", Payload: []byte(`{"text":"` + text + `"}`),
		StoredAt: time.Now(), Epoch: cmp.Or(f.epoch, "1.7")}
	f.rows = append(f.rows, e)
	f.mu.Unlock()
	if feed != nil {
		feed.Publish(e)
	}
}

func (f *fakeEvents) Events(_ context.Context, after int64, limit int) ([]account.Event, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.rows[after:min(int(after)+limit, len(f.rows))]), nil
}

func (f *fakeEvents) Tail(_ context.Context, after account.Position, _ int) (list []account.PositionedEvent, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range f.rows {
		if e.StoredAt.After(after.Time) {
			list = append(list, account.PositionedEvent{Position: account.Position{Time: e.StoredAt, Cliente: 51, Sequence: e.Sequence}, Event: e})
		}
	}
	return list, nil
}

func (f *fakeEvents) Feed(c ownership.Cliente) (*events.Feed, bool) { return f.feeds.Of(c) }

func (*fakeEvents) NextSequence(_ context.Context, _ ownership.Cliente, after int64) (int64, bool, error) {
	return after + 1, false, nil
}

func (*fakeEvents) WasLostAt(context.Context, time.Time) (bool, error) { return false, nil }

func (f *fakeEvents) Expired(context.Context, ownership.Cliente) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.expired, nil
}

func (f *fakeEvents) RetainedSince(context.Context) (since, latest time.Time, err error) {
	return time.Now().Add(-time.Hour), time.Now(), nil
}

func (f *fakeEvents) DeliveryState(_ context.Context, _ ownership.Cliente, id string) (account.Ack, time.Time, bool, error) {
	ack, ok := f.sent[id]
	return ack, time.Unix(1, 0), ok, nil
}

func (*fakeEvents) DeliveryTimes(context.Context, ownership.Cliente, string) (map[account.Ack]time.Time, error) {
	return nil, nil
}

// openStream is the client's end of an event stream.
type openStream struct {
	t     *testing.T
	resp  *http.Response
	in    *bufio.Reader
	close context.CancelFunc
}

// listen opens a stream, with headers given as "Name: value".
func listen(t *testing.T, address string, headers ...string) *openStream {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		request.Header.Add(name, value)
	}
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := transport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		_ = resp.Body.Close()
	})
	if resp.StatusCode != 200 || resp.Header.Get("Content-Type") != "text/event-stream" || resp.Header.Get("X-Request-Id") == "" {
		text, _ := io.ReadAll(resp.Body)
		t.Fatalf("%d %v %s", resp.StatusCode, resp.Header, text)
	}
	l := &openStream{t, resp, bufio.NewReader(resp.Body), cancel}
	if got := l.next(); !strings.HasPrefix(got, "retry: ") {
		t.Errorf("the stream starts with %q, want a retry field", got)
	}
	return l
}

// next returns the next block, or "" at the end.
func (l *openStream) next() string {
	l.t.Helper()
	var all strings.Builder
	for {
		line, err := l.in.ReadString('\n')
		if err == io.EOF {
			return ""
		}
		if err != nil {
			l.t.Fatal(err)
		}
		if line == "\n" {
			return all.String()
		}
		all.WriteString(line)
	}
}

func (l *openStream) expect(texts ...string) {
	l.t.Helper()
	for _, text := range texts {
		if got := l.next(); !strings.Contains(got, `"text":"`+text+`"`) {
			l.t.Errorf("got %q, want %s", got, text)
		}
	}
}

// Any node serves the owner's stream. A client that reconnects with its last ID misses nothing, even at a new owner.
func TestEventStreamResumesAtTheNextOwner(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	feed, hold := second.fixture.events.own(t)
	second.fixture.events.put(feed, "before")
	first := start(t, ownedBy(second.peer), nil)
	for name, at := range map[string]string{"at the owner": second.public, "at another node": first.public} {
		t.Run(name, func(t *testing.T) {
			l := listen(t, at, cliente)
			if l.resp.Header.Get("X-Session-Owner") != "n2" || l.resp.ContentLength != -1 {
				t.Errorf("%v", l.resp.Header)
			}
			second.fixture.events.put(feed, "hola")
			l.expect("hola")
			listen(t, at, cliente, "Last-Event-ID: 0").expect("before", "hola")
			l.close()
		})
	}
	l := listen(t, first.public, cliente)
	hold.End(ownership.ErrHandedOver)
	if got := l.next(); got != "" {
		t.Errorf("got %q after the account moved, want the end of the stream", got)
	}
	second.fixture.events.put(nil, "meanwhile")
	third := startOwner(t, func(c *Config) { c.Node = "n3" })
	third.fixture.events = second.fixture.events
	third.fixture.events.own(t)
	first.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer})
	listen(t, first.public, cliente, "Last-Event-ID: 3").expect("meanwhile")
}

// The owner's rejection of a stream reaches the client through any node.
func TestEventStreamRejectsBadRequests(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	feed, _ := second.fixture.events.own(t)
	for _, text := range []string{"gone", "gone", "kept"} {
		second.fixture.events.put(feed, text)
	}
	second.fixture.events.expired = 2
	first := start(t, ownedBy(second.peer), nil)
	for _, at := range []string{second.public, first.public} {
		for id, want := range map[string]string{"1": "410 EVENTS_EXPIRED", "4": "410 EVENTS_EXPIRED", "x": "400 INVALID_REQUEST"} {
			got := fetch(t, "GET", "http://"+at+"/events", "", cliente, "Last-Event-ID: "+id)
			status, code, _ := strings.Cut(want, " ")
			if got.code != map[string]int{"410": 410, "400": 400}[status] || !strings.Contains(got.body, code) {
				t.Errorf("%s: %d %s", id, got.code, got.body)
			}
		}
		listen(t, at, cliente, "Last-Event-ID: 2").expect("kept")
		listen(t, at, cliente, "Last-Event-ID: 0").expect("kept")
	}
	if got := fetch(t, "HEAD", "http://"+second.public+"/events", "", cliente); got.code != 200 || got.body != "" {
		t.Errorf("HEAD: %d %q", got.code, got.body)
	}
	if got := fetch(t, "POST", "http://"+second.public+"/events", "", cliente); got.code != 405 || got.header.Get("Allow") != "GET" {
		t.Errorf("POST: %d %q", got.code, got.body)
	}
}

// Event streams can't use all connections between two nodes. Both ends enforce that.
func TestEventStreamsBetweenNodesAreLimited(t *testing.T) {
	t.Parallel()
	few := func(c *Config) { c.Limits.MaxPeerConns = 4 }
	for _, row := range []struct{ owner, other func(*Config) }{{few, nil}, {nil, few}} {
		second := startOwner(t, row.owner)
		second.fixture.events.own(t)
		first := start(t, ownedBy(second.peer), row.other)
		var last *openStream
		for range 3 {
			last = listen(t, first.public, cliente)
		}
		if got := fetch(t, "GET", "http://"+first.public+"/events", "", cliente); got.code != 503 || !strings.Contains(got.body, "SERVER_BUSY") {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
		last.close()
		testwait.Eventually(t, "one stream to end", func() bool { return first.streamsIn.InUse() == 2 && second.streamsOut.InUse() == 2 })
		listen(t, first.public, cliente)
	}
}

// Shutdown ends a node's streams, including those that it forwards.
func TestShutdownEndsStreams(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.events.own(t)
	first := start(t, ownedBy(second.peer), nil)
	for _, ends := range []*testNode{first, second} {
		here, through := listen(t, second.public, cliente), listen(t, first.public, cliente)
		ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
		if err := ends.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		cancel()
		if got := through.next(); got != "" {
			t.Errorf("%q", got)
		}
		here.close()
		if ends == first {
			first = start(t, ownedBy(second.peer), nil)
		}
	}
}

// Revoking a key ends only that key's streams. A key for some accounts can stream only those.
func TestRevokingAKeyEndsItsStreams(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	second := startOwner(t, func(c *Config) { c.Keys = set })
	feed, _ := second.fixture.events.own(t)
	if got := fetch(t, "GET", "http://"+second.public+"/events", "", "X-API-Key: "+some, cliente); got.code != 403 {
		t.Errorf("another account's stream: got %d %s, want 403", got.code, got.body)
	}
	other, err := keys.CreateWith(set.Path(), keys.Grant{Name: "screen", All: true, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var follow sync.WaitGroup
	follow.Go(func() { set.Watch(ctx, time.Millisecond, second.log) })
	defer follow.Wait()
	defer cancel()
	stays := listen(t, second.public, cliente, "X-API-Key: "+all)
	testwait.Eventually(t, "the new key to be loaded", func() bool { return set.Check([]byte(other)) != nil })
	ends, endsToo := listen(t, second.public, cliente, "X-API-Key: "+other), listen(t, second.public, "X-API-Key: "+other)
	if err := keys.Revoke(set.Path(), "screen"); err != nil {
		t.Fatal(err)
	}
	if a, b := ends.next(), endsToo.next(); a != "" || b != "" {
		t.Errorf("%q, %q", a, b)
	}
	second.fixture.events.put(feed, "hola")
	stays.expect("hola")
}

// Any node streams the events of all accounts.
func TestEventStreamOfAllAccounts(t *testing.T) {
	t.Parallel()
	first := start(t, newFixture(), nil)
	l := listen(t, first.public)
	first.fixture.events.put(nil, "hola")
	got := l.next()
	if !strings.Contains(got, "hola") {
		t.Errorf("%q", got)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(got, "id: "), "\n")
	l.close()
	first.fixture.events.put(nil, "meanwhile")
	listen(t, first.public, "Last-Event-ID: "+id).expect("hola", "meanwhile") // the first event is within the overlap
	for id, want := range map[string]int{"1042": 400, sse.Cursor(time.Now().Add(-2 * time.Hour)): 410,
		sse.Cursor(time.Now().Add(time.Hour)): 410} {
		if got := fetch(t, "GET", "http://"+first.public+"/events", "", "Last-Event-ID: "+id); got.code != want {
			t.Errorf("%s: %d %s", id, got.code, got.body)
		}
	}
}

func TestDeliveryStateOfASend(t *testing.T) {
	t.Parallel()
	first := start(t, newFixture(), nil)
	first.fixture.events.sent = map[string]account.Ack{"A": account.AckPending, "B": account.AckError, "C": account.AckPlayed}
	for id, want := range map[string]string{
		"A": `{"message_id":"A","state":"pending","at":"1970-01-01T00:00:01.000Z"}`,
		"B": `{"message_id":"B","state":"failed","at":"1970-01-01T00:00:01.000Z"}`,
		"C": `{"message_id":"C","state":"played","at":"1970-01-01T00:00:01.000Z"}`,
		"D": `{"message_id":"D","state":"unknown","at":null}`,
	} {
		if got := fetch(t, "GET", "http://"+first.public+"/sends/"+id, "", cliente); got.code != 200 || got.body != want {
			t.Errorf("got %d %s, want %s", got.code, got.body, want)
		}
	}
	if got := fetch(t, "GET", "http://"+first.public+"/sends/A", ""); got.code != 400 {
		t.Errorf("without an account: got %d, want 400", got.code)
	}
}

// An idle stream uses little more memory than a keep-alive connection.
func TestIdleStreamsAreCheap(t *testing.T) {
	skipUnderRace(t)
	const count = 500
	second := startOwner(t, nil)
	second.fixture.events.own(t)
	buf := make([]byte, 4096)
	each := func(request, end string) float64 {
		before := inUse()
		for range count {
			conn, err := net.Dial("tcp", second.public)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
			if _, err := io.WriteString(conn, request); err != nil {
				t.Fatal(err)
			}
			for n := 0; !strings.HasSuffix(string(buf[:n]), end); {
				more, err := conn.Read(buf[n:])
				if err != nil {
					t.Fatalf("%q, %v", buf[:n], err)
				}
				n += more
			}
		}
		return float64(inUse()-before) / count
	}
	keepAlive := each(string(hotRequests["status"]), statusBody)
	stream := each("GET /events HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n\r\n", "id: 0-1.7\n\n")
	t.Logf("a stream takes %.0f bytes, a keep-alive connection %.0f", stream, keepAlive)
	if stream > 1.3*keepAlive {
		t.Errorf("a stream takes %.0f bytes, a keep-alive connection %.0f", stream, keepAlive)
	}
}

// inUse returns the bytes of all objects and stacks, once nothing more can be collected.
func inUse() int64 {
	var m runtime.MemStats
	for range 4 { // each collection halves the stacks that are too large
		runtime.GC()
	}
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}
