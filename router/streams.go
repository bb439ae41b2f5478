package router

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/events"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/cloud"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// GET /events is a stream of events. One of a cliente comes from its owner, by route.go as any other request:
//
//	caller ──► any node ── attempt ──► here: openStream ──► Answer.Stream ──► the caller's connection (package edge)
//	                               └─► there: follow    ──┘
//
// Until there is a stream, nothing was answered, and the next owner may be asked.

// Events are what happened to clientes.
type Events interface {
	sse.Log
	api.Sends
	chats.Log
	cloud.Log
	// Feed returns the live end of a cliente's log if this node owns the cliente.
	Feed(c ownership.Cliente) (feed *events.Feed, ok bool)
	// Expired returns the highest number that the log of a cliente has had and has no more; 0: it has everything.
	Expired(ctx context.Context, c ownership.Cliente) (int64, error)
	// Kept returns since when the log of all clientes is whole, and the present time: all further events are stored later.
	Kept(ctx context.Context) (since, now time.Time, err error)
}

const (
	// takeOver is how long it may take from an owner's answer until the caller's connection is taken over.
	takeOver = 5 * time.Second
	// passedOn is how many bytes of another node's stream are passed on at once. Each stream keeps that many.
	passedOn = 2 << 10
)

// sends returns nil while this node is starting.
func (r *Router) sends() api.Sends {
	if log := r.cfg.Events(); log != nil {
		return log
	}
	return nil
}

// chats returns nil while this node is starting.
func (r *Router) chats() chats.Log {
	if log := r.cfg.Events(); log != nil {
		return log
	}
	return nil
}

func typesOf(q *call.Call) sse.Types {
	var names []string
	for _, a := range q.Args {
		if a.Name == "types" {
			names = append(names, a.Value)
		}
	}
	return sse.ParseTypes(strings.Join(names, ","))
}

// events answers GET /events with those of one cliente, which its owner has, or of all of them.
func (r *Router) events(ctx context.Context, q *call.Call) call.Answer {
	types := typesOf(q)
	if name := account.UnknownEvent(types); name != "" {
		return q.Refuse(codes.InvalidRequest, fmt.Sprintf(`types: there is no %q, only "*", %s`, name, strings.Join(account.EventNames, ", ")))
	}
	if !q.May(keys.Control) && !withoutSecrets(q, types) {
		return q.RefuseScope(keys.Control, "API key lacks the scope control, for "+account.EventPasskey)
	}
	if q.Cliente == 0 {
		return r.allEvents(ctx, q)
	}
	return r.ask(q)
}

// withoutSecrets asks for less in the name of a caller who may not pair accounts: not for what GET /passkey would not show him. It
// returns false where he asks for just that.
func withoutSecrets(q *call.Call, types sse.Types) bool {
	if slices.Contains(types, account.EventPasskey) {
		return false
	}
	if types.Has(account.EventPasskey) {
		q.Set("types", strings.Join(slices.DeleteFunc(slices.Clone(account.EventNames), func(name string) bool {
			return name == account.EventPasskey || !types.Has(name)
		}), ","))
	}
	return true
}

// allEvents answers with what follows the last event that a receiver has, in the logs of all clientes, from the store.
func (r *Router) allEvents(ctx context.Context, q *call.Call) call.Answer {
	log := r.cfg.Events()
	if log == nil {
		return q.Refuse(codes.NotReady)
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Limits.Look)
	defer cancel()
	since, now, err := log.Kept(ctx)
	if err != nil {
		return q.Refuse(codes.StoreUnavailable)
	}
	id, latest := q.Arg(call.LastEvent), now
	if id != "" {
		if latest, err = sse.ParseCursor(id); err != nil {
			return q.Refuse(codes.InvalidRequest, "Last-Event-ID is "+err.Error())
		}
		if latest.Before(since) || latest.Add(-sse.Overlap).After(now) { // events stored before a time to come would be skipped
			return q.Refuse(codes.EventsExpired)
		}
	}
	return streamOf(r.streamed.Tail(log, latest, id != "", typesOf(q)))
}

func streamOf(source sse.Source) call.Answer {
	return call.Answer{Status: http.StatusOK, Type: eventStream, Stream: call.Stream(source)}
}

// openStream answers with what follows the last event that a receiver has, in the log of a cliente that this node owns.
func (r *Router) openStream(ctx context.Context, q *call.Call, _ account.Session) call.Answer {
	log := r.cfg.Events()
	if log == nil {
		return call.NotStarted(errStarting.Error())
	}
	feed, ok := log.Feed(q.Cliente)
	if !ok {
		return call.NotStarted("the session is only beginning")
	}
	last, err := feed.Last(ctx)
	if err != nil {
		return call.NotStarted(err.Error())
	}
	after := last
	if id := q.Arg(call.LastEvent); id != "" {
		var epoch ownership.Token
		if after, epoch, err = sse.ParseID(id); err != nil || after < 0 {
			return q.Refuse(codes.InvalidRequest, "Last-Event-ID is no id of a stream of this cliente")
		}
		expired, err := log.Expired(ctx, q.Cliente)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		isSame, err := feed.Continues(ctx, after, epoch)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		if after < expired || !isSame {
			return q.Refuse(codes.EventsExpired)
		}
	}
	return streamOf(r.streamed.Follow(feed, after, typesOf(q)))
}

const eventStream = "text/event-stream" // a media type

// mostPassed returns how many streams may come from other nodes at a time, and how many may go to them. Each takes a connection, and
// all else that nodes ask one another needs some too.
func (r *Router) mostPassed() int64 { return max(int64(r.cfg.Limits.Peer)*3/4, 1) }

const crowded = "Too many streams of events between nodes - retry, or ask the owner's node"

// follow asks a node for a stream.
func (r *Router) follow(q *call.Call, address string) (a call.Answer, err error) {
	ctx, cancel := context.WithCancel(context.Background())
	end := sync.OnceFunc(func() {
		cancel()
		r.following.Add(-1)
	})
	if r.following.Add(1) > r.mostPassed() {
		end()
		a = q.Refuse(codes.ServerBusy, crowded)
		a.Owner = r.cfg.Node
		return a, nil
	}
	late := time.AfterFunc(time.Until(q.Deadline), end)
	answer, err := r.toNodes.Follow(address, q.Request(time.Until(q.Deadline)-r.cfg.Limits.Reserve).WithContext(ctx))
	if !late.Stop() && !errors.Is(err, peer.ErrUnsent) {
		if err == nil {
			_ = answer.Body.Close()
		}
		err = peer.ErrOverdue
	}
	if err != nil {
		end()
		if errors.Is(err, peer.ErrUnsupported) {
			return call.Answer{Status: http.StatusNotFound}, nil
		}
		return a, err
	}
	if a = call.FromResponse(answer); a.Status != http.StatusOK {
		defer end()
		defer answer.Body.Close()
		a.Body, err = io.ReadAll(io.LimitReader(answer.Body, int64(r.cfg.Limits.Header)))
		return a, err
	}
	a.Type, a.Stream = eventStream, passOn(answer.Body, end)
	return a, nil
}

// passOn returns what another node streams. If nobody reads it soon, since the caller has left, it is ended.
func passOn(from io.ReadCloser, end context.CancelFunc) call.Stream {
	abandoned := time.AfterFunc(takeOver, func() {
		end()
		_ = from.Close()
	})
	return func(ctx context.Context, to io.Writer) error {
		if !abandoned.Stop() {
			return nil
		}
		defer end()
		defer from.Close()
		defer context.AfterFunc(ctx, end)()
		b := make([]byte, passedOn)
		for {
			n, err := from.Read(b)
			if n > 0 {
				if _, err := to.Write(b[:n]); err != nil {
					return err
				}
			}
			if err != nil {
				return nil // the receiver comes back
			}
		}
	}
}

// serveExchange serves what other nodes ask for by HTTP: streams of clientes of this node, and what a frame is too small for.
func (r *Router) serveExchange(w http.ResponseWriter, request *http.Request) {
	attached, limit := call.IsAttached(request), r.cfg.Limits.of
	if attached {
		limit = func(*call.Action) time.Duration { return r.cfg.Limits.File }
	}
	q, ok := r.table.FromRequest(request, limit)
	if probe, _ := r.table.Find([]byte(request.Method), []byte(request.URL.Path)); !ok && probe != nil && probe.Scope == 0 {
		a := r.serve(&call.Call{Action: probe, Deadline: time.Now().Add(r.cfg.Limits.of(probe))})
		_ = a.WriteTo(w) // where it fails, the other side has left
		return
	}
	if !ok {
		http.NotFound(w, request)
		return
	}
	isLong := q.Action.Is&call.Long != 0
	if isLong {
		r.passing.Add(1)
		defer r.passing.Add(-1)
	}
	var a call.Answer
	done, refused := r.receive(w, request, q, attached)
	defer done()
	switch {
	case refused != nil:
		a = *refused
	case isLong && r.passing.Load() > r.mostPassed():
		a = q.Refuse(codes.ServerBusy, crowded)
		a.Owner = r.cfg.Node
	default:
		a = r.serveNode(q)
	}
	if a.WriteTo(w) != nil || a.Stream == nil {
		return
	}
	ctx, end := context.WithCancel(request.Context())
	defer end()
	defer context.AfterFunc(r.streaming, end)()
	_ = a.Stream(ctx, flushed{w, http.NewResponseController(w)}) // its error is that of the connection
}

// flushed sends at once what is written.
type flushed struct {
	http.ResponseWriter
	control *http.ResponseController
}

// Write writes b.
func (f flushed) Write(b []byte) (int, error) {
	n, err := f.ResponseWriter.Write(b)
	if err == nil {
		err = f.control.Flush()
	}
	return n, err
}
