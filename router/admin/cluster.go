package admin

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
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
