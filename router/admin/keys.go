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
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) keyRoutes() []call.Action {
	return []call.Action{
		commandRoute("GET /keys", "limit cursor", 0, h.withKeys(h.ListKeys)),
		commandRoute("POST /keys", "", call.HasBody|call.Audited|call.NoRetry, h.withKeys(h.CreateKey)),
		commandRoute("GET /keys/{name}", "", call.Slow, h.withKeys(h.GetKey)),
		commandRoute("PATCH /keys/{name}", "", call.HasBody|call.Audited|call.Repeatable, h.withKeys(h.ChangeKey)),
		commandRoute("POST /keys/{name}/rotate-secret", "", call.HasBody|call.Audited|call.NoRetry, h.withKeys(h.RotateKey)),
		commandRoute("DELETE /keys/{name}", "", call.Audited|call.Repeatable, h.withKeys(h.RevokeKey)),
		{Name: "key", Route: "GET /key", Scope: keys.Read, Account: call.NoAccount, Flags: call.AnyKey, Local: h.OwnKey},
	}
}

// KeyStore holds the API keys that all nodes accept.
type KeyStore interface {
	Keys(ctx context.Context) ([]account.Key, error)
	// PutKey returns account.ErrNameTaken if a key has that name.
	PutKey(ctx context.Context, k account.Key) error
	KeyDependents(ctx context.Context, ref string) (map[ownership.Cliente]account.KeyDependents, error)

	// These return account.ErrNoKey if no key has that name.
	Key(ctx context.Context, name string) (account.Key, error)
	ChangeKey(ctx context.Context, name string, change func(*account.Key) error) (account.Key, error)
	DeleteKey(ctx context.Context, name string) (account.Key, error)
}

// withKeys passes the store to a handler, once this node has opened it.
func (h *Handler) withKeys(serve func(context.Context, *call.Request, KeyStore) call.Response) handlerFunc {
	return func(ctx context.Context, req *call.Request) call.Response {
		store := h.cfg.Stores().Keys
		if store == nil {
			return h.reject(req, rest.ErrStarting)
		}
		return serve(ctx, req, store)
	}
}

// keyBody is the JSON form of an API key.
type keyBody struct {
	Name     string   `json:"name"`
	Clientes string   `json:"clientes"` // "*", or numbers separated by commas
	Scopes   string   `json:"scopes"`
	Chats    []string `json:"chats"` // null: all chats
	Expires  *string  `json:"expires_at"`
	Created  *string  `json:"created_at"`
	Used     *string  `json:"last_used_at"` // lags by up to a minute
	Key      string   `json:"key,omitempty"`
	Secret   string   `json:"app_secret,omitempty"` // signs webhooks that the key creates through the Cloud API routes
	Warning  string   `json:"warning,omitempty"`

	Default    ownership.Cliente      `json:"default_cliente_id,omitempty"`
	FormerEnds string                 `json:"former_secret_ends,omitempty"`
	Dependents []dependentsBody       `json:"dependents,omitzero"`
	WillFail   *account.KeyDependents `json:"will_fail,omitempty"`
}

func keyBodyOf(k *account.Key, g *keys.Grant) keyBody {
	b := keyBody{Name: k.Name, Clientes: g.FormatClientes(), Scopes: g.Scopes.String(), Chats: g.Chats, Default: g.Default}
	for _, field := range []struct {
		to *(*string)
		at time.Time
	}{{&b.Expires, k.Expires}, {&b.Created, k.Created}, {&b.Used, k.Used}} {
		if !field.at.IsZero() {
			*field.to = new(rest.Time(field.at))
		}
	}

	if n := len(k.FormerSecrets); n > 0 && time.Now().Before(k.FormerSecrets[n-1].Ends) {
		b.FormerEnds = rest.Time(k.FormerSecrets[n-1].Ends)
	}
	return b
}

// ListKeys handles GET /keys. Keys are sorted by name, and the cursor is the last name returned.
func (h *Handler) ListKeys(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return h.reject(req, err)
	}
	all, err := store.Keys(ctx)
	if err != nil {
		return h.reject(req, err)
	}
	after := req.Arg("cursor")
	page, next := make([]keyBody, 0, min(limit, len(all))), (*string)(nil)
	slices.SortFunc(all, func(a, b account.Key) int { return strings.Compare(a.Name, b.Name) }) // database collations differ
	for i := range all {
		g, err := keys.FromStore(&all[i])
		if err != nil || all[i].Name <= after {
			continue
		}
		if len(page) == limit {
			next = &page[limit-1].Name
			break
		}
		page = append(page, keyBodyOf(&all[i], g))
	}
	return call.JSON(http.StatusOK, struct {
		Keys []keyBody `json:"keys"`
		Next *string   `json:"next_cursor"`
	}{page, next})
}

var errInvalidKey = errors.New(`want {"name":"shop","clientes":"51,52","scopes":"read,send","expires_at":"2026-12-31T00:00:00Z"}`)

var errExpired = codes.AlreadyExpired.New("the key has already expired")

// CreateKey handles POST /keys. The new key is valid on all nodes, and appears only in this response.
func (h *Handler) CreateKey(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	k, g, key, err := h.newKey(req.Body)
	if err == nil {
		err = store.PutKey(ctx, k)
	}
	if err != nil {
		return h.reject(req, err)
	}
	body := keyBodyOf(&k, &g)
	body.Key, body.Secret = key, cloudapi.AppSecret(key)
	if h.cfg.Keys == nil {
		body.Warning = "this node does not require API keys, so anyone has full access; start the nodes with --api-keys-file"
		h.cfg.Log.Warn("a key was made, but "+body.Warning, "key", k.Name)
	}
	resp := call.JSON(http.StatusCreated, body)
	resp.Location = "/keys/" + url.PathEscape(k.Name)
	return resp
}

// newKey generates the key that a request body describes.
func (h *Handler) newKey(body []byte) (k account.Key, g keys.Grant, key string, err error) {
	var params struct {
		Name     string              `json:"name"`
		Clientes jsonbody.CommaList  `json:"clientes"`
		Scopes   *jsonbody.CommaList `json:"scopes"`
		Chats    []string            `json:"chats"`
		Expires  *time.Time          `json:"expires_at"`
	}
	if err := jsonbody.Decode(body, &params); err != nil {
		return k, g, "", fmt.Errorf("%w - %w", err, errInvalidKey)
	}
	if params.Clientes == "" {
		return k, g, "", fmt.Errorf("clientes is required (use '*' for all accounts): %w", errInvalidKey)
	}
	g.Name = params.Name
	var clientesErr, chatsErr, scopesErr error
	g.All, g.Clientes, clientesErr = keys.ParseClientes(string(params.Clientes))
	g.Scopes = keys.TenantScopes
	if params.Chats != nil {
		g.Scopes = keys.ChatScopes
		if g.Chats, chatsErr = keys.ParseChats(params.Chats, h.cfg.Chat); chatsErr != nil {
			chatsErr = fmt.Errorf("chats: %w", chatsErr)
		}
	}
	if params.Scopes != nil {
		g.Scopes, scopesErr = keys.ParseScopes(string(*params.Scopes))
	}
	if err := errors.Join(clientesErr, chatsErr, scopesErr); err != nil {
		return k, g, "", errors.Join(errInvalidKey, err)
	}
	k = account.Key{Name: params.Name, Created: time.Now()}
	if params.Expires != nil {
		if k.Expires = *params.Expires; !k.Expires.After(k.Created) {
			return k, g, "", errExpired
		}
	}
	key, err = keys.New(&g)
	switch {
	case errors.Is(err, keys.ErrInvalidName):
	case err != nil:
		err = errors.Join(errInvalidKey, err)
	case h.cfg.Keys != nil && h.cfg.Keys.Has(g.Name):
		err = account.ErrNameTaken
	default:
		k.Grants = g.Line()
	}
	return k, g, key, err
}

// RevokeKey handles DELETE /keys/{name}. Callers expect 204, so a header says what will fail.
func (h *Handler) RevokeKey(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	k, err := store.DeleteKey(ctx, req.Arg("name"))
	if err != nil {
		return h.reject(req, err)
	}

	resp := call.NoContent
	if lost := h.willFail(ctx, store, &k, new(keys.Grant)); lost != nil {
		resp.WillFail = fmt.Sprintf("queued_items=%d, bridges=%d, linking_urls=%d", lost.QueuedItems, lost.Bridges, lost.LinkingURLs)
	}
	return resp
}

// OwnKey handles GET /key, which returns the permissions of the caller's key. A port without keys allows everything.
func (h *Handler) OwnKey(_ context.Context, req *call.Request) call.Response {
	body := struct {
		Name     *string  `json:"name"`
		Clientes string   `json:"clientes"` // as in GET /keys
		Scopes   string   `json:"scopes"`
		Chats    []string `json:"chats"`
		Expires  *string  `json:"expires_at"`
		Emulator bool     `json:"emulator,omitempty"`

		Default     ownership.Cliente `json:"default_cliente_id,omitempty"`
		SecretEnds  string            `json:"secret_ends,omitempty"`
		Transcriber bool              `json:"transcriber,omitempty"`
	}{Clientes: "*", Scopes: (keys.TenantScopes | keys.Operator | keys.Metrics).String(), Emulator: h.cfg.IsEmulated}
	body.Transcriber = h.cfg.HasTranscriber
	if g := req.Grant; g != nil {
		body.Name, body.Clientes, body.Scopes, body.Chats = &g.Name, g.FormatClientes(), g.Scopes.String(), g.Chats
		body.Default = g.Default
		if !g.SecretEnds.IsZero() {
			body.SecretEnds = rest.Time(g.SecretEnds)
		}
		if !g.Expires.IsZero() {
			body.Expires = new(rest.Time(g.Expires))
		}
	}
	return call.JSON(http.StatusOK, body)
}
