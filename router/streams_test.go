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

// fakeEvents is the log of cliente 51, and of no other.
type fakeEvents struct {
	feeds events.Feeds

	mu      sync.Mutex // guards what follows
	rows    []account.Event
	expired int64
	epoch   string // of the events to come; "": 1.7
	sent    map[string]account.Ack
}

// own has this node own cliente 51 until the hold ends.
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

// put stores an event, and tells the feed of it, if there is one.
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

func (f *fakeEvents) Tail(_ context.Context, after account.Position, _ int) (list []account.Placed, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range f.rows {
		if e.StoredAt.After(after.Time) {
			list = append(list, account.Placed{Position: account.Position{Time: e.StoredAt, Cliente: 51, Sequence: e.Sequence}, Event: e})
		}
	}
	return list, nil
}

func (f *fakeEvents) Feed(c ownership.Cliente) (*events.Feed, bool) { return f.feeds.Of(c) }

func (f *fakeEvents) Expired(context.Context, ownership.Cliente) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.expired, nil
}

func (f *fakeEvents) Kept(context.Context) (since, latest time.Time, err error) {
	return time.Now().Add(-time.Hour), time.Now(), nil
}

func (f *fakeEvents) Sent(_ context.Context, _ ownership.Cliente, id string) (account.Ack, time.Time, bool, error) {
	ack, ok := f.sent[id]
	return ack, time.Unix(1, 0), ok, nil
}

// openStream is an open stream.
type openStream struct {
	t      *testing.T
	answer *http.Response
	in     *bufio.Reader
	close  context.CancelFunc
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
	answer, err := transport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		_ = answer.Body.Close()
	})
	if answer.StatusCode != 200 || answer.Header.Get("Content-Type") != "text/event-stream" || answer.Header.Get("X-Request-Id") == "" {
		text, _ := io.ReadAll(answer.Body)
		t.Fatalf("%d %v %s", answer.StatusCode, answer.Header, text)
	}
	l := &openStream{t, answer, bufio.NewReader(answer.Body), cancel}
	if got := l.next(); !strings.HasPrefix(got, "retry: ") {
		t.Errorf("it begins with %q", got)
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

func (l *openStream) wants(texts ...string) {
	l.t.Helper()
	for _, text := range texts {
		if got := l.next(); !strings.Contains(got, `"text":"`+text+`"`) {
			l.t.Errorf("%q, want %s", got, text)
		}
	}
}

// A stream comes from the owner, through any node. Who comes back with the last id misses nothing, also at the next owner.
func TestStreamOfEvents(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	feed, hold := two.world.events.own(t)
	two.world.events.put(feed, "before")
	one := start(t, elsewhere(two.peer), nil)
	for name, at := range map[string]string{"at the owner": two.public, "at another node": one.public} {
		t.Run(name, func(t *testing.T) {
			l := listen(t, at, cliente)
			if l.answer.Header.Get("X-Session-Owner") != "n2" || l.answer.ContentLength != -1 {
				t.Errorf("%v", l.answer.Header)
			}
			two.world.events.put(feed, "hola")
			l.wants("hola")
			listen(t, at, cliente, "Last-Event-ID: 0").wants("before", "hola")
			l.close()
		})
	}
	l := listen(t, one.public, cliente)
	hold.End(ownership.ErrHandedOver)
	if got := l.next(); got != "" {
		t.Errorf("after the cliente has moved: %q", got)
	}
	two.world.events.put(nil, "meanwhile")
	three := owner(t, func(c *Config) { c.Node = "n3" })
	three.world.events = two.world.events
	three.world.events.own(t)
	one.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer})
	listen(t, one.public, cliente, "Last-Event-ID: 3").wants("meanwhile")
}

// What a stream cannot begin with is told by the owner, through any node.
func TestStreamIsRefused(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	feed, _ := two.world.events.own(t)
	for range 3 {
		two.world.events.put(feed, "x")
	}
	two.world.events.expired = 2
	one := start(t, elsewhere(two.peer), nil)
	for _, at := range []string{two.public, one.public} {
		for id, want := range map[string]string{"1": "410 EVENTS_EXPIRED", "4": "410 EVENTS_EXPIRED", "x": "400 INVALID_REQUEST"} {
			got := ask(t, "GET", "http://"+at+"/events", "", cliente, "Last-Event-ID: "+id)
			status, code, _ := strings.Cut(want, " ")
			if got.code != map[string]int{"410": 410, "400": 400}[status] || !strings.Contains(got.body, code) {
				t.Errorf("%s: %d %s", id, got.code, got.body)
			}
		}
		listen(t, at, cliente, "Last-Event-ID: 2").wants("x")
	}
	if got := ask(t, "HEAD", "http://"+two.public+"/events", "", cliente); got.code != 200 || got.body != "" {
		t.Errorf("HEAD: %d %q", got.code, got.body)
	}
	if got := ask(t, "POST", "http://"+two.public+"/events", "", cliente); got.code != 405 || got.header.Get("Allow") != "GET" {
		t.Errorf("POST: %d %q", got.code, got.body)
	}
}

// Streams leave some of the connections between nodes to all else, at either end.
func TestStreamsBetweenNodesAreBounded(t *testing.T) {
	t.Parallel()
	few := func(c *Config) { c.Limits.Peer = 4 }
	for _, row := range []struct{ owner, other func(*Config) }{{few, nil}, {nil, few}} {
		two := owner(t, row.owner)
		two.world.events.own(t)
		one := start(t, elsewhere(two.peer), row.other)
		var last *openStream
		for range 3 {
			last = listen(t, one.public, cliente)
		}
		if got := ask(t, "GET", "http://"+one.public+"/events", "", cliente); got.code != 503 || !strings.Contains(got.body, "SERVER_BUSY") {
			t.Errorf("%d %s", got.code, got.body)
		}
		last.close()
		testwait.Eventually(t, "one has ended", func() bool { return one.following.Load() == 2 && two.passing.Load() == 2 })
		listen(t, one.public, cliente)
	}
}

// A node that ends, ends its streams at once, those that it passes on too.
func TestShutdownEndsStreams(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.events.own(t)
	one := start(t, elsewhere(two.peer), nil)
	for _, ends := range []*running{one, two} {
		here, through := listen(t, two.public, cliente), listen(t, one.public, cliente)
		ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
		if err := ends.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		cancel()
		if got := through.next(); got != "" {
			t.Errorf("%q", got)
		}
		here.close()
		if ends == one {
			one = start(t, elsewhere(two.peer), nil)
		}
	}
}

// A revoked key ends its streams, and no other's. A key of some clientes hears of them alone.
func TestKeysOfStreams(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	two := owner(t, func(c *Config) { c.Keys = set })
	feed, _ := two.world.events.own(t)
	for _, headers := range [][]string{{"X-API-Key: " + some, cliente}, {"X-API-Key: " + some}} {
		if got := ask(t, "GET", "http://"+two.public+"/events", "", headers...); got.code != 403 {
			t.Errorf("%v: %d %s", headers, got.code, got.body)
		}
	}
	other, err := keys.MakeFor(set.Path(), keys.Grant{Name: "screen", All: true, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var follow sync.WaitGroup
	follow.Go(func() { set.Follow(ctx, time.Millisecond, two.log) })
	defer follow.Wait()
	defer cancel()
	stays := listen(t, two.public, cliente, "X-API-Key: "+all)
	testwait.Eventually(t, "the new key is known", func() bool { return set.Check([]byte(other)) != nil })
	ends, endsToo := listen(t, two.public, cliente, "X-API-Key: "+other), listen(t, two.public, "X-API-Key: "+other)
	if err := keys.Revoke(set.Path(), "screen"); err != nil {
		t.Fatal(err)
	}
	if a, b := ends.next(), endsToo.next(); a != "" || b != "" {
		t.Errorf("%q, %q", a, b)
	}
	two.world.events.put(feed, "hola")
	stays.wants("hola")
}

// A key of all clientes hears of all of them, at any node.
func TestStreamOfAllClientes(t *testing.T) {
	t.Parallel()
	one := start(t, newWorld(), nil)
	l := listen(t, one.public)
	one.world.events.put(nil, "hola")
	got := l.next()
	if !strings.Contains(got, "hola") {
		t.Errorf("%q", got)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(got, "id: "), "\n")
	l.close()
	one.world.events.put(nil, "meanwhile")
	listen(t, one.public, "Last-Event-ID: "+id).wants("hola", "meanwhile") // the first is within the overlap
	for id, want := range map[string]int{"1042": 400, sse.Cursor(time.Now().Add(-2 * time.Hour)): 410,
		sse.Cursor(time.Now().Add(time.Hour)): 410} {
		if got := ask(t, "GET", "http://"+one.public+"/events", "", "Last-Event-ID: "+id); got.code != want {
			t.Errorf("%s: %d %s", id, got.code, got.body)
		}
	}
}

func TestSent(t *testing.T) {
	t.Parallel()
	one := start(t, newWorld(), nil)
	one.world.events.sent = map[string]account.Ack{"A": account.AckPending, "B": account.AckError, "C": account.AckPlayed}
	for id, want := range map[string]string{
		"A": `{"message_id":"A","state":"pending","at":"1970-01-01T00:00:01.000Z"}`,
		"B": `{"message_id":"B","state":"failed","at":"1970-01-01T00:00:01.000Z"}`,
		"C": `{"message_id":"C","state":"played","at":"1970-01-01T00:00:01.000Z"}`,
		"D": `{"message_id":"D","state":"unknown","at":null}`,
	} {
		if got := ask(t, "GET", "http://"+one.public+"/sends/"+id, "", cliente); got.code != 200 || got.body != want {
			t.Errorf("%d %s, want %s", got.code, got.body, want)
		}
	}
	if got := ask(t, "GET", "http://"+one.public+"/sends/A", ""); got.code != 400 {
		t.Errorf("without a cliente: %d", got.code)
	}
}

// A stream with nothing to say costs its node hardly more than a connection that is kept for the next request.
func TestIdleStreamsAreCheap(t *testing.T) {
	skipUnderRace(t)
	const many = 500
	two := owner(t, nil)
	two.world.events.own(t)
	space := make([]byte, 4096)
	each := func(request, end string) float64 {
		before := inUse()
		for range many {
			conn, err := net.Dial("tcp", two.public)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
			if _, err := io.WriteString(conn, request); err != nil {
				t.Fatal(err)
			}
			for n := 0; !strings.HasSuffix(string(space[:n]), end); {
				more, err := conn.Read(space[n:])
				if err != nil {
					t.Fatalf("%q, %v", space[:n], err)
				}
				n += more
			}
		}
		return float64(inUse()-before) / many
	}
	kept := each(string(hotRequests["status"]), statusAnswer)
	stream := each("GET /events HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n\r\n", "id: 0-1.7\n\n")
	t.Logf("a stream takes %.0f bytes, a kept connection %.0f", stream, kept)
	if stream > 1.3*kept {
		t.Errorf("a stream takes %.0f bytes, a kept connection %.0f", stream, kept)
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
