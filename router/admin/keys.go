package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (d *Desk) keyRoutes() []call.Action {
	return []call.Action{
		commandRoute("GET /keys", "limit cursor", 0, d.ListKeys),
		commandRoute("POST /keys", "", call.Body|call.Audited, d.MakeKey),
		commandRoute("DELETE /keys/{name}", "", call.Audited, d.RevokeKey),
		{Name: "key", Route: "GET /key", Scope: keys.Read, Account: call.NoAccount, Is: call.AnyKey, Any: d.OwnKey},
	}
}

// KeyStore holds the API keys that all nodes accept.
type KeyStore interface {
	Keys(ctx context.Context) ([]account.Key, error)
	// PutKey returns account.ErrNameTaken if a key has that name.
	PutKey(ctx context.Context, k account.Key) error
	DeleteKey(ctx context.Context, name string) (bool, error)
}

// keyBody is a key as operators see it.
type keyBody struct {
	Name     string  `json:"name"`
	Clientes string  `json:"clientes"` // "*", or numbers separated by commas
	Scopes   string  `json:"scopes"`
	Expires  *string `json:"expires_at"`
	Created  *string `json:"created_at"`
	Used     *string `json:"last_used_at"` // a minute behind
	Key      string  `json:"key,omitempty"`
	Secret   string  `json:"app_secret,omitempty"` // signs the webhooks that the key makes by the routes of the Cloud API
	Warning  string  `json:"warning,omitempty"`
}

func showKey(k *account.Key, g *keys.Grant) keyBody {
	b := keyBody{Name: k.Name, Clientes: g.For(), Scopes: g.Scopes.String()}
	for _, time := range []struct {
		to *(*string)
		at time.Time
	}{{&b.Expires, k.Expires}, {&b.Created, k.Created}, {&b.Used, k.Used}} {
		if !time.at.IsZero() {
			*time.to = new(rest.Time(time.at))
		}
	}
	return b
}

// ListKeys answers GET /keys, in the order of the names. The cursor is the last name that was shown.
func (d *Desk) ListKeys(ctx context.Context, q *call.Call) call.Answer {
	store := d.cfg.Stores().Keys
	if store == nil {
		return d.refuse(q, rest.ErrStarting)
	}
	limit, _, err := rest.Page(q, false)
	if err != nil {
		return d.refuse(q, err)
	}
	all, err := store.Keys(ctx)
	if err != nil {
		return d.refuse(q, err)
	}
	after := q.Arg("cursor")
	shown, next := make([]keyBody, 0, min(limit, len(all))), (*string)(nil)
	slices.SortFunc(all, func(a, b account.Key) int { return strings.Compare(a.Name, b.Name) }) // databases sort in other ways
	for i := range all {
		g, err := keys.ReadLine(all[i].Grants)
		if err != nil || all[i].Name <= after {
			continue
		}
		if len(shown) == limit {
			next = &shown[limit-1].Name
			break
		}
		shown = append(shown, showKey(&all[i], g))
	}
	return call.JSON(http.StatusOK, struct {
		Keys []keyBody `json:"keys"`
		Next *string   `json:"next_cursor"`
	}{shown, next})
}

var errInvalidKey = errors.New(`want {"name":"shop","clientes":"51,52","scopes":"read,send","expires_at":"2026-12-31T00:00:00Z"}`)

var errPast = errors.New("it has expired already")

// MakeKey answers POST /keys with a key that all nodes take. It is shown once.
func (d *Desk) MakeKey(ctx context.Context, q *call.Call) call.Answer {
	store := d.cfg.Stores().Keys
	if store == nil {
		return d.refuse(q, rest.ErrStarting)
	}
	k, g, key, err := d.newKey(q.Body)
	if err == nil {
		err = store.PutKey(ctx, k)
	}
	if err != nil {
		return d.refuse(q, err)
	}
	body := showKey(&k, &g)
	body.Key, body.Secret = key, cloudapi.AppSecret(key)
	if d.cfg.Keys == nil {
		body.Warning = "this node asks nobody for a key, so that anybody may do anything: start the nodes with --api-keys-file"
		d.cfg.Log.Warn("a key was made, but "+body.Warning, "key", k.Name)
	}
	a := call.JSON(http.StatusCreated, body)
	a.Location = "/keys/" + url.PathEscape(k.Name)
	return a
}

// newKey makes the key that a body asks for.
func (d *Desk) newKey(body []byte) (k account.Key, g keys.Grant, key string, err error) {
	var order struct {
		Name     string     `json:"name"`
		Clientes string     `json:"clientes"`
		Scopes   *string    `json:"scopes"`
		Expires  *time.Time `json:"expires_at"`
	}
	if err := jsonbody.Decode(body, &order); err != nil {
		return k, g, "", fmt.Errorf("%w - %w", err, errInvalidKey)
	}
	if order.Clientes == "" {
		return k, g, "", fmt.Errorf("clientes is missing, '*' being all: %w", errInvalidKey)
	}
	g.Name = order.Name
	var clientesErr, scopesErr error
	g.All, g.Clientes, clientesErr = keys.ParseClientes(order.Clientes)
	g.Scopes = keys.Every
	if order.Scopes != nil {
		g.Scopes, scopesErr = keys.ParseScopes(*order.Scopes)
	}
	if err := errors.Join(clientesErr, scopesErr); err != nil {
		return k, g, "", errors.Join(errInvalidKey, err)
	}
	k = account.Key{Name: order.Name, Created: time.Now()}
	if order.Expires != nil {
		if k.Expires = *order.Expires; !k.Expires.After(k.Created) {
			return k, g, "", errPast
		}
	}
	key, err = keys.New(&g)
	switch {
	case errors.Is(err, keys.ErrInvalidName):
	case err != nil:
		err = errors.Join(errInvalidKey, err)
	case d.cfg.Keys != nil && d.cfg.Keys.Has(g.Name):
		err = account.ErrNameTaken
	default:
		k.Grants = g.Line()
	}
	return k, g, key, err
}

// RevokeKey answers DELETE /keys/{name}.
func (d *Desk) RevokeKey(ctx context.Context, q *call.Call) call.Answer {
	store := d.cfg.Stores().Keys
	if store == nil {
		return d.refuse(q, rest.ErrStarting)
	}
	known, err := store.DeleteKey(ctx, q.Arg("name"))
	switch {
	case err != nil:
		return d.refuse(q, err)
	case !known:
		return q.Refuse(codes.KeyNotFound)
	}
	return call.NoContent
}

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
			body.Expires = new(rest.Time(g.Expires))
		}
	}
	return call.JSON(http.StatusOK, body)
}
