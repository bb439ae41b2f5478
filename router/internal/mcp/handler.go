// Package mcp serves POST /mcp, through which AI assistants use an account over the Model Context Protocol.
//
// The official SDK speaks the protocol. It keeps no state between requests, so any node can serve any call. A tool does its work with
// nested requests to other routes (see call.Caller), so scopes, chat limits, quotas and forwarding apply as they do over HTTP.
//
// Start with tools.go, which lists the tools. message.go converts messages to tool results, and errors.go adds advice for the model to
// each error.
package mcp

import (
	"bytes"
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/media/inspect"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/keys"
)

// Config configures the route.
type Config struct {
	Version string
	// Chat returns the JIDs that a phone number or JID may refer to.
	Chat func(text string) (address.Chat, error)
	// ChooseType returns the type that suits the file of a request to POST /send.
	ChooseType func(ctx context.Context, req *call.Request) (inspect.Type, error)
	// LastSequence returns the position at which an account's event log ends.
	LastSequence func(ctx context.Context, c ownership.Cliente) (int64, error)
	// StoredSince returns the time before which an account has no messages in the chats with these JIDs, or in any chat if there are none.
	StoredSince func(ctx context.Context, c ownership.Cliente, chats []string) (time.Time, error)
	// OnPanic returns the response for a tool that panicked.
	OnPanic  func(req *call.Request, p any) call.Response
	Stopping context.Context // canceled when the node shuts down, which ends all waits
	Timeout  time.Duration   // longer than any tool takes
}

const (
	maxWaits = 1024 // concurrent calls of wait_for_message; each holds a connection
	maxFiles = 8    // concurrent calls of get_file; each holds several copies of a file in memory
)

// Route returns the row of the route table. The handler is built at the first request, so a node without assistants doesn't pay for it.
func Route(cfg Config) call.Action {
	h := sync.OnceValue(func() *handler { return newHandler(cfg) })
	return call.Action{
		Name: "mcp", Route: "POST /mcp", Scope: keys.Read, Account: call.NoAccount,
		Flags: call.AnyKey | call.HasBody | call.Nests | call.NoRetry,
		Local: func(ctx context.Context, req *call.Request) call.Response { return h().serve(ctx, req) },
	}
}

// audience describes the keys that see the same tools.
type audience struct{ canRead, canSend, hasChatLimit bool }

func audienceOf(req *call.Request) audience {
	return audience{req.HasScope(keys.Read), req.HasScope(keys.Send), req.Grant != nil && req.Grant.Chats != nil}
}

type handler struct {
	Config
	transport    http.Handler
	waits, files *fair.Pool

	mu      sync.Mutex // guards servers
	servers map[audience]*sdk.Server
}

// requestKey is the context key of the *call.Request that the SDK is serving.
type requestKey struct{}

func requestOf(ctx context.Context) *call.Request { return ctx.Value(requestKey{}).(*call.Request) }

func newHandler(cfg Config) *handler {
	h := &handler{Config: cfg, waits: fair.NewPool(maxWaits), files: fair.NewPool(maxFiles), servers: make(map[audience]*sdk.Server)}
	h.transport = sdk.NewStreamableHTTPHandler(func(r *http.Request) *sdk.Server { return h.server(audienceOf(requestOf(r.Context()))) },
		// Package edge has already checked Host, Origin and the size of the body.
		&sdk.StreamableHTTPOptions{Stateless: true, JSONResponse: true, DisableLocalhostProtection: true, MaxRequestBodyBytes: -1})
	return h
}

// server returns the server that has the tools of an audience.
func (h *handler) server(a audience) *sdk.Server {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s := h.servers[a]; s != nil {
		return s
	}
	s := sdk.NewServer(&sdk.Implementation{Name: "session-manager", Title: "WhatsApp", Version: h.Version}, &sdk.ServerOptions{
		Instructions: instructionsFor(a),
		// Notifications are off, because they would need an open stream.
		Capabilities: &sdk.ServerCapabilities{Tools: &sdk.ToolCapabilities{}},
		SetCacheable: func(_ context.Context, _ sdk.Request, c *sdk.Cacheable) { c.CacheScope = "private" }, // the tools depend on the key
	})
	for _, t := range toolsFor(a) {
		s.AddTool(t.describe(), func(ctx context.Context, r *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			return h.callTool(ctx, &t, r.Params.Arguments), nil
		})
	}
	h.servers[a] = s
	return s
}

// serve passes one JSON-RPC message to the SDK. The SDK returns only after the tool has.
func (h *handler) serve(ctx context.Context, req *call.Request) call.Response {
	// A batch would run any number of tools concurrently, and count as one request. The protocol dropped batches in June 2025.
	if !bytes.HasPrefix(bytes.TrimSpace(req.Body), []byte("{")) {
		return req.Reject(codes.InvalidRequest, "The body must be one JSON-RPC message; batches are not supported")
	}
	if _, err := jsonbody.Object(req.Body); err != nil { // the SDK has no suitable limits, and doesn't say where a mistake is
		return req.Reject(codes.InvalidRequest, req.DescribeBodyError(err))
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), h.Timeout) // each nested request has its own deadline
	defer cancel()
	r, err := http.NewRequestWithContext(context.WithValue(ctx, requestKey{}, req), http.MethodPost, "/mcp", bytes.NewReader(req.Body))
	if err != nil {
		return req.Reject(codes.InternalError, err.Error())
	}
	// Like the other routes, this one doesn't insist on these two headers.
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	for _, name := range []string{"Mcp-Protocol-Version", "Mcp-Method", "Mcp-Name"} {
		if value := req.Caller.Header(name); value != "" {
			r.Header.Set(name, value)
		}
	}
	w := &recorder{header: make(http.Header), status: http.StatusOK}
	h.transport.ServeHTTP(w, r)
	contentType := w.header.Get("Content-Type")
	switch isPlain := strings.HasPrefix(contentType, "text/plain"); {
	case isPlain && w.status >= http.StatusInternalServerError:
		return req.Reject(codes.InternalError, strings.TrimSpace(w.body.String()))
	case isPlain:
		return req.Reject(codes.InvalidRequest, strings.TrimSpace(w.body.String()))
	}
	return call.Response{Status: w.status, Type: contentType, Body: w.body.Bytes()}
}

// recorder is an http.ResponseWriter that keeps the response in memory.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *recorder) Header() http.Header         { return r.header }
func (r *recorder) WriteHeader(status int)      { r.status = status }
func (r *recorder) Write(b []byte) (int, error) { return r.body.Write(b) }
func (r *recorder) Flush()                      {}
