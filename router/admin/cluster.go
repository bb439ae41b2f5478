package admin

import (
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

func (h *Handler) clusterRoutes() []call.Action {
	return []call.Action{
		{Name: "probe", Route: "GET /health", Flags: call.Contract, Account: call.NoAccount, Local: h.Health},
		{Name: "probe", Route: "GET /livez", Flags: call.Contract, Account: call.NoAccount, Local: h.Live},
		{Name: "probe", Route: "GET /readyz", Flags: call.Contract, Account: call.NoAccount, Local: h.Ready},

		operatorRoute("GET /cluster", call.Contract, h.Cluster),
		operatorRoute("GET /owners/{cliente}", 0, h.Owner),
		commandRoute("PUT /owners/{cliente}/target", "", call.HasBody|call.Audited|call.Repeatable, h.Target),
		commandRoute("DELETE /owners/{cliente}/target", "", call.Audited|call.Repeatable, h.Untarget),
		commandRoute("PUT /drains/{node}", "", call.Audited|call.Sweeping|call.Repeatable, h.Drain),
		commandRoute("DELETE /drains/{node}", "", call.Audited|call.Repeatable, h.Undrain),
	}
}

// Operator reports the state of this node and its cluster.
type Operator interface {
	Ready() error                  // why this node can't serve, or nil
	Note() string                  // what a ready node temporarily can't do, or ""
	Cluster() any                  // body of /cluster
	Reachable() error              // why WhatsApp is unreachable, or nil
	Owner(c ownership.Cliente) any // body of /owners/<cliente>
}

// Health handles GET /health.
func (h *Handler) Health(context.Context, *call.Request) call.Response {
	whatsapp := "reachable"
	if err := h.cfg.Operator.Reachable(); err != nil {
		whatsapp = account.Sanitize(err.Error())
	}
	return call.JSON(http.StatusOK, struct {
		Status   string `json:"status"`
		Service  string `json:"service"`
		Node     string `json:"node"`
		Version  string `json:"version"`
		WhatsApp string `json:"whatsapp"` // "reachable", or the error
	}{"ok", "session-manager", h.cfg.Node, h.cfg.Version, whatsapp})
}

// Live handles GET /livez.
func (h *Handler) Live(context.Context, *call.Request) call.Response {
	return call.JSON(http.StatusOK, struct {
		Status string `json:"status"`
	}{"ok"})
}

// Ready handles GET /readyz.
func (h *Handler) Ready(_ context.Context, req *call.Request) call.Response {
	if err := h.cfg.Operator.Ready(); err != nil {
		return req.Reject(codes.NotReady, err.Error())
	}
	return call.JSON(http.StatusOK, struct {
		Status  string `json:"status"`
		Node    string `json:"node"`
		Message string `json:"message,omitempty"` // what the node temporarily can't do
	}{"ready", h.cfg.Node, account.Sanitize(h.cfg.Operator.Note())})
}

// Cluster handles GET /cluster.
func (h *Handler) Cluster(context.Context, *call.Request) call.Response {
	return call.JSON(http.StatusOK, h.cfg.Operator.Cluster())
}

// Owner handles GET /owners/{cliente}.
func (h *Handler) Owner(_ context.Context, req *call.Request) call.Response {
	c, err := ownership.ParseCliente(req.Arg("cliente"))
	if err != nil {
		return req.Reject(codes.InvalidClientID, codes.InvalidClientID.Text) // testdata/contract.txt fixes the Spanish message
	}
	return call.JSON(http.StatusOK, h.cfg.Operator.Owner(c))
}

// ErrUnknownNode means that a command names a node that is not in the cluster.
var ErrUnknownNode = errors.New("no such node in the cluster")

// ErrNodeLookup means that a command names a node that may be missing or may not exist.
var ErrNodeLookup = errors.New("no such node is running, and the database could not list the missing ones")

// Placement stores an operator's placement overrides, which last until they are removed. Both methods can return
// ErrUnknownNode.
type Placement interface {
	// SetTarget pins an account to a node. An empty node returns the account to its place on the ring.
	SetTarget(ctx context.Context, c ownership.Cliente, node string) error
	// SetDrain starts or stops draining a node of its accounts. The warning is empty unless no other node can take them.
	SetDrain(ctx context.Context, node string, drain bool) (warning string, err error)
}

// Placement commands use PUT and DELETE because browsers don't send those across origins without a preflight. That
// matters on a port that requires no key.

// Target handles PUT /owners/{cliente}/target, which moves an account to a node.
func (h *Handler) Target(ctx context.Context, req *call.Request) call.Response {
	var body struct {
		Node string `json:"node"`
	}
	unknown, err := jsonbody.DecodeKnown(req.Body, &body)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error()+`; use {"node":"NAME"}`)
	}
	if body.Node == "" {
		return req.Reject(codes.InvalidRequest, `Body must be {"node":"NAME"}`)
	}
	resp := h.target(ctx, req, body.Node)
	resp.Ignore(unknown)
	return resp
}

// Untarget handles DELETE /owners/{cliente}/target.
func (h *Handler) Untarget(ctx context.Context, req *call.Request) call.Response {
	return h.target(ctx, req, "")
}

func (h *Handler) target(ctx context.Context, req *call.Request, node string) call.Response {
	c, err := ownership.ParseCliente(req.Arg("cliente"))
	if err != nil {
		return req.Reject(codes.InvalidClientID)
	}
	return placementResponse(req, "", h.cfg.Placement.SetTarget(ctx, c, node))
}

// Drain handles PUT /drains/{node}, which moves all accounts away from a node.
func (h *Handler) Drain(ctx context.Context, req *call.Request) call.Response {
	warning, err := h.cfg.Placement.SetDrain(ctx, req.Arg("node"), true)
	return placementResponse(req, warning, err)
}

// Undrain handles DELETE /drains/{node}.
func (h *Handler) Undrain(ctx context.Context, req *call.Request) call.Response {
	warning, err := h.cfg.Placement.SetDrain(ctx, req.Arg("node"), false)
	return placementResponse(req, warning, err)
}

func placementResponse(req *call.Request, warning string, err error) call.Response {
	switch {
	case err == nil:
		return call.JSON(http.StatusOK, struct {
			OK      bool   `json:"ok"`
			Warning string `json:"warning,omitempty"`
		}{true, warning})
	case errors.Is(err, ErrUnknownNode):
		return req.Reject(codes.NodeNotFound, err.Error())
	case errors.Is(err, ErrNodeLookup):
		return req.Reject(codes.CommandNotAccepted, err.Error())
	}
	return req.Reject(codes.CommandNotAccepted, "etcd did not accept the command: "+err.Error())
}
