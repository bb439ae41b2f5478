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

func (h *Desk) clusterRoutes() []call.Action {
	return []call.Action{
		{Name: "probe", Route: "GET /health", Is: call.Contract, Account: call.NoAccount, Any: h.Health},
		{Name: "probe", Route: "GET /livez", Is: call.Contract, Account: call.NoAccount, Any: h.Live},
		{Name: "probe", Route: "GET /readyz", Is: call.Contract, Account: call.NoAccount, Any: h.Ready},

		operatorRoute("GET /cluster", call.Contract, h.Cluster),
		operatorRoute("GET /owners/{cliente}", 0, h.Owner),
		commandRoute("PUT /owners/{cliente}/target", "", call.Body|call.Audited, h.Target),
		commandRoute("DELETE /owners/{cliente}/target", "", call.Audited, h.Untarget),
		commandRoute("PUT /drains/{node}", "", call.Audited, h.Drain),
		commandRoute("DELETE /drains/{node}", "", call.Audited, h.Undrain),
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
func (h *Desk) Health(context.Context, *call.Call) call.Answer {
	whatsapp := "reachable"
	if err := h.cfg.Operator.Reachable(); err != nil {
		whatsapp = account.Discreet(err.Error())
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
func (h *Desk) Live(context.Context, *call.Call) call.Answer {
	return call.JSON(http.StatusOK, struct {
		Status string `json:"status"`
	}{"ok"})
}

// Ready handles GET /readyz.
func (h *Desk) Ready(_ context.Context, q *call.Call) call.Answer {
	if err := h.cfg.Operator.Ready(); err != nil {
		return q.Refuse(codes.NotReady, err.Error())
	}
	return call.JSON(http.StatusOK, struct {
		Status  string `json:"status"`
		Node    string `json:"node"`
		Message string `json:"message,omitempty"` // what the node temporarily can't do
	}{"ready", h.cfg.Node, account.Discreet(h.cfg.Operator.Note())})
}

// Cluster handles GET /cluster.
func (h *Desk) Cluster(context.Context, *call.Call) call.Answer {
	return call.JSON(http.StatusOK, h.cfg.Operator.Cluster())
}

// Owner handles GET /owners/{cliente}.
func (h *Desk) Owner(_ context.Context, q *call.Call) call.Answer {
	c, err := ownership.ParseCliente(q.Arg("cliente"))
	if err != nil {
		return q.Refuse(codes.InvalidClientID)
	}
	return call.JSON(http.StatusOK, h.cfg.Operator.Owner(c))
}

// ErrUnknownNode means that a command names a node that is not in the cluster.
var ErrUnknownNode = errors.New("no such node in the cluster")

// Placement stores an operator's placement overrides, which last until they are removed. Both methods can return
// ErrUnknownNode.
type Orders interface {
	// SetTarget pins an account to a node. An empty node returns the account to its place on the ring.
	SetTarget(ctx context.Context, c ownership.Cliente, node string) error
	// SetDrain starts or stops draining a node of its accounts.
	SetDrain(ctx context.Context, node string, drain bool) error
}

// Placement commands use PUT and DELETE because browsers don't send those across origins without a preflight. That
// matters on a port that requires no key.

// Target handles PUT /owners/{cliente}/target, which moves an account to a node.
func (h *Desk) Target(ctx context.Context, q *call.Call) call.Answer {
	var body struct {
		Node string `json:"node"`
	}
	unknown, err := jsonbody.DecodeKnown(q.Body, &body)
	if err != nil {
		return q.Refuse(codes.InvalidRequest, err.Error()+` - want {"node":"NAME"}`)
	}
	if body.Node == "" {
		return q.Refuse(codes.InvalidRequest, `Body must be {"node":"NAME"}`)
	}
	a := h.target(ctx, q, body.Node)
	a.Ignore(unknown)
	return a
}

// Untarget handles DELETE /owners/{cliente}/target.
func (h *Desk) Untarget(ctx context.Context, q *call.Call) call.Answer { return h.target(ctx, q, "") }

func (h *Desk) target(ctx context.Context, q *call.Call, node string) call.Answer {
	c, err := ownership.ParseCliente(q.Arg("cliente"))
	if err != nil {
		return q.Refuse(codes.InvalidClientID)
	}
	return placementResponse(q, h.cfg.Orders.SetTarget(ctx, c, node))
}

// Drain handles PUT /drains/{node}, which moves all accounts away from a node.
func (h *Desk) Drain(ctx context.Context, q *call.Call) call.Answer {
	return placementResponse(q, h.cfg.Orders.SetDrain(ctx, q.Arg("node"), true))
}

// Undrain handles DELETE /drains/{node}.
func (h *Desk) Undrain(ctx context.Context, q *call.Call) call.Answer {
	return placementResponse(q, h.cfg.Orders.SetDrain(ctx, q.Arg("node"), false))
}

func placementResponse(q *call.Call, err error) call.Answer {
	switch {
	case err == nil:
		return call.JSON(http.StatusOK, struct {
			OK bool `json:"ok"`
		}{true})
	case errors.Is(err, ErrUnknownNode):
		return q.Refuse(codes.NodeNotFound, err.Error())
	}
	return q.Refuse(codes.OrderNotTaken, "etcd did not take the order: "+err.Error())
}
