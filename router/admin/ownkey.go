package admin

import (
	"context"
	"net/http"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/console"
	"session-manager/router/keys"
)

// OwnKey answers GET /key with what the caller's key allows. A port without keys allows everything.
func (d *Desk) OwnKey(_ context.Context, q *call.Call) call.Answer {
	body := struct {
		Name     *string `json:"name"`
		Clientes string  `json:"clientes"` // as in GET /keys
		Scopes   string  `json:"scopes"`
		Expires  *string `json:"expires_at"`
	}{Clientes: "*", Scopes: (keys.Every | keys.Operator | keys.Metrics).String()}
	if g := q.Grant; g != nil {
		body.Name, body.Clientes, body.Scopes = &g.Name, g.For(), g.Scopes.String()
		if !g.Expires.IsZero() {
			body.Expires = new(moment(g.Expires))
		}
	}
	return call.JSON(http.StatusOK, body)
}

// Parts returns what answers with one of the files that a page loads.
func Parts(find func(name string) (console.File, bool)) func(context.Context, *call.Call) call.Answer {
	return func(_ context.Context, q *call.Call) call.Answer {
		f, ok := find(q.Arg("file"))
		if !ok {
			return q.Refuse(codes.NotFound)
		}
		return call.Answer{Status: http.StatusOK, Type: f.Type, Encoding: f.Encoding, Body: f.Body, Policy: console.Policy}
	}
}
