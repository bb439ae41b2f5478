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

func (d *Desk) clusterRoutes() []call.Action {
	return []call.Action{
		{Name: "probe", Route: "GET /health", Is: call.Contract, Account: call.NoAccount, Any: d.Health},
		{Name: "probe", Route: "GET /livez", Is: call.Contract, Account: call.NoAccount, Any: d.Live},
		{Name: "probe", Route: "GET /readyz", Is: call.Contract, Account: call.NoAccount, Any: d.Ready},

		operatorRoute("GET /cluster", call.Contract, d.Cluster),
		operatorRoute("GET /owners/{cliente}", 0, d.Owner),
		commandRoute("PUT /owners/{cliente}/target", "", call.Body|call.Audited, d.Target),
		commandRoute("DELETE /owners/{cliente}/target", "", call.Audited, d.Untarget),
		commandRoute("PUT /drains/{node}", "", call.Audited, d.Drain),
		commandRoute("DELETE /drains/{node}", "", call.Audited, d.Undrain),
	}
}

// Operator knows this node and its cluster.
type Operator interface {
	Ready() error                  // nil, or why this node does not serve
	Note() string                  // what a node that is ready can't do for now; "": nothing
	Cluster() any                  // body of /cluster
	Reachable() error              // nil, or why WhatsApp cannot be reached
	Owner(c ownership.Cliente) any // body of /owners/<cliente>
}

// Health answers GET /health.
func (d *Desk) Health(context.Context, *call.Call) call.Answer {
	whatsapp := "reachable"
	if err := d.cfg.Operator.Reachable(); err != nil {
		whatsapp = account.Discreet(err.Error())
	}
	return call.JSON(http.StatusOK, struct {
		Status   string `json:"status"`
		Service  string `json:"service"`
		Node     string `json:"node"`
		Version  string `json:"version"`
		WhatsApp string `json:"whatsapp"` // "reachable", or why not
	}{"ok", "session-manager", d.cfg.Node, d.cfg.Version, whatsapp})
}

// Live answers GET /livez.
func (d *Desk) Live(context.Context, *call.Call) call.Answer {
	return call.JSON(http.StatusOK, struct {
		Status string `json:"status"`
	}{"ok"})
}

// Ready answers GET /readyz.
func (d *Desk) Ready(_ context.Context, q *call.Call) call.Answer {
	if err := d.cfg.Operator.Ready(); err != nil {
		return q.Refuse(codes.NotReady, err.Error())
	}
	return call.JSON(http.StatusOK, struct {
		Status  string `json:"status"`
		Node    string `json:"node"`
		Message string `json:"message,omitempty"` // what it cannot do for now
	}{"ready", d.cfg.Node, account.Discreet(d.cfg.Operator.Note())})
}

// Cluster answers GET /cluster.
func (d *Desk) Cluster(context.Context, *call.Call) call.Answer {
	return call.JSON(http.StatusOK, d.cfg.Operator.Cluster())
}

// Owner answers GET /owners/{cliente}.
func (d *Desk) Owner(_ context.Context, q *call.Call) call.Answer {
	c, err := ownership.ParseCliente(q.Arg("cliente"))
	if err != nil {
		return q.Refuse(codes.InvalidClientID)
	}
	return call.JSON(http.StatusOK, d.cfg.Operator.Owner(c))
}

// ErrUnknownNode means that an order names a node that is not in the cluster.
var ErrUnknownNode = errors.New("no such node in the cluster")

// Orders takes the operator's orders, which stand until they are taken back. Both methods return ErrUnknownNode.
type Orders interface {
	// SetTarget moves the cliente to a node, or with "" to wherever the ring places it.
	SetTarget(ctx context.Context, c ownership.Cliente, node string) error
	// SetDrain moves all clientes away from the node, or takes that back.
	SetDrain(ctx context.Context, node string, drain bool) error
}

// The operator's orders are PUT and DELETE: neither is a method that a page in a browser may call elsewhere without being
// asked first, which counts on a port where no key is needed.

// Target answers PUT /owners/{cliente}/target, which moves an account to a node.
func (d *Desk) Target(ctx context.Context, q *call.Call) call.Answer {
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
	a := d.target(ctx, q, body.Node)
	a.Ignore(unknown)
	return a
}

// Untarget answers DELETE /owners/{cliente}/target.
func (d *Desk) Untarget(ctx context.Context, q *call.Call) call.Answer { return d.target(ctx, q, "") }

func (d *Desk) target(ctx context.Context, q *call.Call, node string) call.Answer {
	c, err := ownership.ParseCliente(q.Arg("cliente"))
	if err != nil {
		return q.Refuse(codes.InvalidClientID)
	}
	return ordered(q, d.cfg.Orders.SetTarget(ctx, c, node))
}

// Drain answers PUT /drains/{node}, which moves all accounts away from a node.
func (d *Desk) Drain(ctx context.Context, q *call.Call) call.Answer {
	return ordered(q, d.cfg.Orders.SetDrain(ctx, q.Arg("node"), true))
}

// Undrain answers DELETE /drains/{node}.
func (d *Desk) Undrain(ctx context.Context, q *call.Call) call.Answer {
	return ordered(q, d.cfg.Orders.SetDrain(ctx, q.Arg("node"), false))
}

func ordered(q *call.Call, err error) call.Answer {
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
