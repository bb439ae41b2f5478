package edge

import (
	"bytes"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
)

// Callers poll the state of their accounts with requests that are identical to the byte. This is a fast path for them: once serve has
// answered such a request, its parsed form is cached, and repetitions skip the parser. Key, limits and the account's state are still
// checked each time, by the same code. If a repetition can't be answered at once with success, it takes the ordinary path.
//
// The fast path is off for TLS, with a rate limit, and if pages of other origins are allowed.

const (
	mostRepeated  = 8192        // cached requests
	longestRepeat = 1 << 10     // bytes of a cached request
	seldom        = 8           // one in this many requests is cached, because those with a timestamp or a counter never repeat
	early         = time.Second // how much too early a connection's deadline may be: so it is rarely updated
)

// repeated is a parsed request.
type repeated struct {
	action  *call.Action
	cliente ownership.Cliente
	key     []byte // API key
}

// port is the state that the connections of a port share.
type port struct {
	*Server
	trusted bool

	mu    sync.RWMutex // guards known
	known map[string]*repeated
}

// repeats answers repeated requests on a connection. Only the goroutine that reads from the connection uses it.
type repeats struct {
	port   *port
	begins bool   // the next read starts at the beginning of a request
	isOne  bool   // the last read returned exactly one head of a request
	last   []byte // that head, if it may be cached
	count  uint8
	moved  time.Time // when the deadlines were set
}

// reply has the buffers for an answer.
type reply struct {
	call call.Call
	head fasthttp.ResponseHeader
	body [1 << 10]byte
	text []byte
}

// came handles the bytes b that were read into a buffer of length room. It returns true if they were a request that it has answered.
func (r *repeats) came(c *plain, b []byte, room int) (answered bool, err error) {
	isFresh := room == r.port.cfg.Header && len(b) <= longestRepeat // otherwise the reader already has a part of the request
	begins := r.begins && isFresh
	r.begins, r.isOne, r.last = false, false, nil
	if begins {
		r.port.mu.RLock()
		known := r.port.known[string(b)]
		r.port.mu.RUnlock()
		if known != nil {
			if answered, err = r.answer(c, known); answered {
				r.begins = true
				return true, err
			}
		}
	}
	if r.isOne = isFresh && isWhole(b); r.isOne {
		if r.count++; r.count%seldom == 0 {
			r.last = bytes.Clone(b)
		}
	}
	if r.moved.IsZero() {
		return false, nil
	}
	r.moved = time.Time{} // fasthttp takes this for the connection's first request, and doesn't set a deadline
	return false, c.SetReadDeadline(time.Now().Add(r.port.cfg.Read))
}

// isWhole reports whether b is exactly one head of a request, whichever line ends a parser accepts.
func isWhole(b []byte) bool {
	end := len(b) - len("\r\n\r\n")
	return end > 0 && bytes.Index(b, []byte("\n\r\n")) == end+1 && !bytes.Contains(b, []byte("\n\n"))
}

// answer answers a repeated request. It returns false if the request has to take the ordinary path.
func (r *repeats) answer(c *plain, known *repeated) (answered bool, err error) {
	s := r.port
	if s.leaving.Load() || !s.repeating.TryRLock() {
		return false, nil
	}
	defer s.repeating.RUnlock()
	begun := time.Now()
	to := s.replies.Get().(*reply)
	defer s.replies.Put(to)
	to.call = call.Call{
		Action: known.action, Cliente: known.cliente, RequestID: s.name(nil), Deadline: begun.Add(s.cfg.Limit(known.action)), AtOnce: true,
		Room: to.body[:0],
	}
	a, ok := s.again(&to.call, known.key, r.port.trusted)
	if !ok {
		return false, nil
	}
	to.head.Reset()
	to.head.SetServer(serverName)
	s.describe(&to.head, &to.call, &head{isPrivate: true}, &a)
	to.head.SetContentLength(len(a.Body))
	to.text = append(append(to.text[:0], to.head.Header()...), a.Body...)
	took := time.Since(begun)
	s.cfg.Observe(known.action, a.Status, took)
	s.cfg.AccessLog.Record(&to.call, accesslog.Caller, nil, a.Status, took)
	if begun.Sub(r.moved) >= early {
		r.moved = begun
		if err := c.SetWriteDeadline(begun.Add(s.cfg.Read + early)); err != nil {
			return true, err
		}
		if err := c.SetReadDeadline(begun.Add(s.cfg.Idle)); err != nil {
			return true, err
		}
	}
	_, err = c.Conn.Write(to.text)
	return true, err
}

// again checks the key and the limits, and carries out the call.
func (s *Server) again(q *call.Call, key []byte, trusted bool) (a call.Answer, ok bool) {
	defer func() {
		if p := recover(); p != nil {
			a, ok = s.cfg.Panicked(q, p), false
		}
	}()
	if !trusted {
		if q.Grant = s.cfg.Keys.Check(key); q.Grant == nil || !may(q) {
			return a, false
		}
	}
	tally := s.cfg.InFlight.Begin(q.Cliente)
	if tally == nil {
		return a, false
	}
	defer tally.End()
	a = s.cfg.AtOnce(q)
	return a, a.NotStarted == ""
}

// remember caches a request that was answered, if its repetitions can skip the parser.
func (s *Server) remember(ctx *fasthttp.RequestCtx, q *call.Call, h *head, a *call.Answer) {
	c, ok := ctx.Conn().(*plain)
	if !ok || c.repeats.port == nil || h.hasBody || a.Stream != nil {
		return
	}
	r, from := &c.repeats, &ctx.Request.Header
	r.begins = r.isOne // otherwise the reader may already have a part of the next request
	isPlain := r.last != nil && ctx.IsGet() && from.IsHTTP11() && !from.ConnectionClose() && len(from.Peek(fasthttp.HeaderExpect)) == 0
	if !isPlain || a.Status != fasthttp.StatusOK || q.Action == nil || q.Action.Is != call.Contract|call.Brief || q.Action.Any != nil ||
		len(q.Args) > 0 || h.requestID != nil || h.origin != nil || len(s.cfg.Origins.Pages) > 0 || s.cfg.Rates != nil {
		return
	}
	p := r.port
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil || len(p.known) >= mostRepeated {
		p.known = make(map[string]*repeated)
	}
	p.known[string(r.last)] = &repeated{q.Action, q.Cliente, bytes.Clone(h.shownKey())}
}
