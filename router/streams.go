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
	"session-manager/router/internal/rest"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

// GET /events returns a stream of events. A request for one account's events is routed to the owner like any other. The owner
// calls openStream, and other nodes call forwardStream. Both return a Response.Stream, which package edge attaches to the
// caller's connection.
//
// Nothing is written to the caller until the stream is open, so the request can be retried at the next owner.

// Events provides the event logs of all accounts.
type Events interface {
	sse.Log
	api.Sends
	chats.Log
	cloud.Log
	// Feed returns an account's live events if this node owns the account.
	Feed(c ownership.Cliente) (feed *events.Feed, ok bool)
	// Expired returns the highest sequence number that was pruned from an account's log, or 0 if none was.
	Expired(ctx context.Context, c ownership.Cliente) (int64, error)
	// NextSequence returns the sequence number that follows after, and whether a restore has skipped after.
	NextSequence(ctx context.Context, c ownership.Cliente, after int64) (next int64, inGap bool, err error)
	// WasLostAt reports whether a restore has lost the events of a time.
	WasLostAt(ctx context.Context, at time.Time) (bool, error)
	// SequenceRange returns the lowest and highest sequence numbers in an account's log, or 0 and 0 if it is empty.
	SequenceRange(ctx context.Context, c ownership.Cliente) (first, last int64, err error)
	// RetainedSince returns the time since which the logs of all accounts are complete, and the current time. All future events
	// are stored after now.
	RetainedSince(ctx context.Context) (since, now time.Time, err error)
}

const (
	// handoffTimeout limits the time from an owner's response until the stream is attached to the caller's connection.
	handoffTimeout = 5 * time.Second
	// relayBufferSize is the size of the buffer that each stream from another node keeps.
	relayBufferSize = 2 << 10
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

func typesOf(req *call.Request) sse.Types { return rest.ListArg(req, "types") }

// events serves GET /events: the events of one account from its owner, or those of all accounts from the store.
func (r *Router) events(ctx context.Context, req *call.Request) call.Response {
	types := typesOf(req)
	if name := account.UnknownEvent(types); name != "" {
		return req.Reject(codes.InvalidRequest, fmt.Sprintf(`types: unknown event %q; use "*" or %s`,
			name, strings.Join(account.EventNames, ", ")))
	}
	if !req.HasScope(keys.Control) && !dropPasskeyEvents(req, types) {
		return req.RejectScope(keys.Control, "API key lacks the scope control, which is required for "+account.EventPasskey)
	}
	if req.Cliente == 0 {
		return r.allEvents(ctx, req)
	}
	return r.route(req)
}

// dropPasskeyEvents removes passkey events from the request of a caller who may not pair accounts, as GET /passkey
// would reject that caller. It returns false if the request names them explicitly.
func dropPasskeyEvents(req *call.Request, types sse.Types) bool {
	if slices.Contains(types, account.EventPasskey) {
		return false
	}
	if types.Has(account.EventPasskey) {
		req.Set("types", strings.Join(slices.DeleteFunc(slices.Clone(account.EventNames), func(name string) bool {
			return name == account.EventPasskey || !types.Has(name)
		}), ","))
	}
	return true
}

// allEvents streams the events of all accounts from the store, starting after the client's last event.
func (r *Router) allEvents(ctx context.Context, req *call.Request) call.Response {
	log := r.cfg.Events()
	if log == nil {
		return req.Reject(codes.NotReady)
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Limits.RequestTimeout)
	defer cancel()
	since, now, err := log.RetainedSince(ctx)
	if err != nil {
		return req.Reject(codes.StoreUnavailable)
	}
	id, latest := req.Arg(call.LastEvent), now
	if id != "" {
		if latest, err = sse.ParseCursor(id); err != nil {
			return req.Reject(codes.InvalidRequest, "Last-Event-ID is "+err.Error())
		}
		lost, err := log.WasLostAt(ctx, latest)
		if err != nil {
			return req.Reject(codes.StoreUnavailable)
		}
		if lost || latest.Before(since) || latest.Add(-sse.Overlap).After(now) { // a cursor in the future would skip events
			return req.Reject(codes.EventsExpired)
		}
	}
	return streamOf(r.streamMetrics.Tail(log, latest, id != "", typesOf(req)))
}

func streamOf(source sse.Source) call.Response {
	return call.Response{Status: http.StatusOK, Type: eventStream, Stream: call.Stream(source)}
}

// openStream streams the events of an account that this node owns, starting after the client's last event.
func (r *Router) openStream(ctx context.Context, req *call.Request, _ account.Session) call.Response {
	log := r.cfg.Events()
	if log == nil {
		return call.NotStarted(errStarting.Error())
	}
	feed, ok := log.Feed(req.Cliente)
	if !ok {
		return call.NotStarted("the account is still starting")
	}
	last, err := feed.Last(ctx)
	if err != nil {
		return call.NotStarted(err.Error())
	}
	after := last
	switch id := req.Arg(call.LastEvent); id {
	case "":
	case "0": // the oldest stored event; a client that resumes from the start of the log has an epoch in its ID
		if after, err = log.Expired(ctx, req.Cliente); err != nil {
			return call.NotStarted(err.Error())
		}
	default:
		var epoch ownership.Token
		if after, epoch, err = sse.ParseID(id); err != nil || after < 0 {
			return req.Reject(codes.InvalidRequest, "Last-Event-ID is not an event ID from this account's stream")
		}
		expired, err := log.Expired(ctx, req.Cliente)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		continues, err := feed.Continues(ctx, after, epoch)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		_, inGap, err := log.NextSequence(ctx, req.Cliente, after)
		if err != nil {
			return call.NotStarted(err.Error())
		}
		if after < expired || !continues || inGap {
			return req.Reject(codes.EventsExpired)
		}
	}
	return streamOf(r.streamMetrics.Follow(feed, after, typesOf(req)))
}

const eventStream = "text/event-stream"

const tooManyStreams = "Too many event streams are open between nodes; retry, or connect to the account's node"

// forwardStream requests an event stream from another node.
func (r *Router) forwardStream(req *call.Request, address string) (result call.Response, err error) {
	holder := req.CallerHolder()
	if !r.streamsIn.TryAcquire(holder, 1) {
		result = req.Reject(codes.ServerBusy, tooManyStreams)
		result.Owner = r.cfg.Node
		return result, nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	end := sync.OnceFunc(func() {
		cancel()
		r.streamsIn.Release(holder, 1)
	})
	timer := time.AfterFunc(time.Until(req.Deadline), end)
	resp, err := r.peerClient.Follow(address, req.HTTPRequest(time.Until(req.Deadline)-r.cfg.Limits.Reserve).WithContext(ctx))
	if !timer.Stop() && !errors.Is(err, peer.ErrUnsent) {
		if err == nil {
			_ = resp.Body.Close()
		}
		err = peer.ErrOverdue
	}
	if err != nil {
		end()
		return result, err
	}
	if result = call.FromResponse(resp); result.Status != http.StatusOK {
		defer end()
		defer resp.Body.Close()
		result.Body, err = io.ReadAll(io.LimitReader(resp.Body, int64(r.cfg.Limits.MaxHeader)))
		return result, err
	}
	result.Type, result.Stream = eventStream, relayStream(resp.Body, end)
	return result, nil
}

// relayStream returns a Stream that copies another node's stream. If it isn't started within handoffTimeout, because
// the caller has disconnected, the source is closed.
func relayStream(from io.ReadCloser, end context.CancelFunc) call.Stream {
	abandoned := time.AfterFunc(handoffTimeout, func() {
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
		b := make([]byte, relayBufferSize)
		for {
			n, err := from.Read(b)
			if n > 0 {
				if _, err := to.Write(b[:n]); err != nil {
					return err
				}
			}
			if err != nil {
				return nil // the client will reconnect
			}
		}
	}
}

// serveExchange serves the requests that other nodes send over HTTP: event streams, and requests that are too large for
// a frame.
func (r *Router) serveExchange(w http.ResponseWriter, request *http.Request) {
	attached := call.IsAttached(request)
	req, ok := r.table.FromRequest(request, r.cfg.Limits.maxTimeout)
	if probe, _ := r.table.Find([]byte(request.Method), []byte(request.URL.Path)); !ok && probe != nil && probe.Scope == 0 {
		resp := r.serve(&call.Request{Action: probe, Deadline: time.Now().Add(r.cfg.Limits.timeout(probe))})
		_ = resp.WriteTo(w) // fails only if the peer has disconnected
		return
	}
	if !ok {
		http.NotFound(w, request)
		return
	}
	hasRoom := true
	if req.Action.Flags&call.Streaming != 0 {
		holder := req.CallerHolder()
		if hasRoom = r.streamsOut.TryAcquire(holder, 1); hasRoom {
			defer r.streamsOut.Release(holder, 1)
		}
	}
	var resp call.Response
	done, rejected := r.readForwarded(w, request, req, attached)
	defer done()
	switch {
	case rejected != nil:
		resp = *rejected
	case !hasRoom:
		resp = req.Reject(codes.ServerBusy, tooManyStreams)
		resp.Owner = r.cfg.Node
	default:
		resp = r.serveNode(req)
	}
	if resp.WriteTo(w) != nil || resp.Stream == nil {
		return
	}
	ctx, end := context.WithCancel(request.Context())
	defer end()
	defer context.AfterFunc(r.streamCtx, end)()
	_ = resp.Stream(ctx, flushWriter{w, http.NewResponseController(w)}) // fails only if the connection does
}

// flushWriter flushes after every write.
type flushWriter struct {
	http.ResponseWriter
	control *http.ResponseController
}

// Write writes b and flushes it.
func (f flushWriter) Write(b []byte) (int, error) {
	n, err := f.ResponseWriter.Write(b)
	if err == nil {
		err = f.control.Flush()
	}
	return n, err
}
