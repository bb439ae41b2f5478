package cloud

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

var errStarting = errors.New("this node is starting")

// numberBody is an account in the form of a Cloud API phone number. The account's ID serves as both its phone number ID and its
// business account ID.
type numberBody struct {
	ID         string        `json:"id"`
	Phone      string        `json:"display_phone_number"`
	Verified   string        `json:"verified_name"`
	Name       string        `json:"name"`
	Status     string        `json:"status"`
	Quality    string        `json:"quality_rating"`
	Code       string        `json:"code_verification_status"`
	Platform   string        `json:"platform_type"`
	Throughput throughput    `json:"throughput"`
	Zone       string        `json:"timezone_id"`
	Webhooks   *callbackBody `json:"webhook_configuration,omitempty"`
}

type throughput struct {
	Level string `json:"level"`
}

type callbackBody struct {
	URL string `json:"phone_number"`
}

// session holds fields of the response to GET /session.
type session struct {
	State       account.State `json:"state"`
	Phone       string        `json:"phone"`
	Name        string        `json:"name"`
	Restriction *struct {
		Reason string `json:"reason"`
	} `json:"restriction"`
}

// session returns the account's state, or an error response with a nonzero status.
func (h *Handler) session(req *call.Request) (s session, rejected call.Response) {
	resp := h.native(req, "GET /session", nil)
	if resp.Status != http.StatusOK || json.Unmarshal(resp.Body, &s) != nil {
		return s, resp
	}
	return s, rejected
}

func (s *session) isBanned() bool {
	return s.State == account.DisconnectedBanned || s.Restriction != nil
}

// number describes the account, or returns an error response with a nonzero status.
func (h *Handler) number(ctx context.Context, req *call.Request) (b numberBody, rejected call.Response) {
	s, rejected := h.session(req)
	if rejected.Status != 0 {
		return b, rejected
	}
	if s.Phone == "" {
		return b, reject(req, metaNotRegistered, "The account isn't linked to a phone yet")
	}
	name := cmp.Or(s.Name, s.Phone)
	b = numberBody{
		ID: req.Cliente.String(), Phone: "+" + s.Phone, Verified: name, Name: name, Status: codes.Disconnected.Name,
		Quality: "UNKNOWN", Code: "VERIFIED", Platform: "CLOUD_API", Throughput: throughput{"STANDARD"}, Zone: "0",
	}
	switch {
	case s.isBanned():
		b.Status = codes.Banned.Name
	case s.State == account.Ready:
		b.Status = "CONNECTED"
	}
	if !req.HasScope(keys.Webhooks) { // the URL may contain a password
		return b, rejected
	}
	url, err := h.cfg.Webhooks.Callback(ctx, req)
	if err != nil {
		return b, req.Reject(codes.StoreUnavailable)
	}
	if url != "" {
		b.Webhooks = &callbackBody{url}
	}
	return b, rejected
}

// Number handles GET /{id} for an account.
func (h *Handler) Number(ctx context.Context, req *call.Request) call.Response {
	b, rejected := h.number(ctx, req)
	if rejected.Status != 0 {
		return rejected
	}
	return call.JSON(http.StatusOK, b)
}

// Numbers handles GET /{id}/phone_numbers.
func (h *Handler) Numbers(ctx context.Context, req *call.Request) call.Response {
	b, rejected := h.number(ctx, req)
	if rejected.Status != 0 {
		return rejected
	}
	return list(b)
}

// list responds with a list of a single page.
func list(all ...any) call.Response {
	return call.JSON(http.StatusOK, struct {
		Data []any `json:"data"`
	}{all})
}

// SetUp handles POST /{id}, which sets the account's webhook.
func (h *Handler) SetUp(ctx context.Context, req *call.Request) call.Response {
	return h.setCallback(ctx, req, parseBody(req).object("webhook_configuration"))
}

// Subscribe handles POST /{id}/subscribed_apps. Without a callback URL it does nothing, because there are no apps.
func (h *Handler) Subscribe(ctx context.Context, req *call.Request) call.Response {
	if len(req.Body) == 0 {
		return success()
	}
	return h.setCallback(ctx, req, parseBody(req))
}

// Unsubscribe handles DELETE /{id}/subscribed_apps.
func (h *Handler) Unsubscribe(ctx context.Context, req *call.Request) call.Response {
	return succeeded(h.cfg.Webhooks.SetCallback(ctx, req, "", "", ""))
}

func (h *Handler) setCallback(ctx context.Context, req *call.Request, in object) call.Response {
	url, token := in.text("override_callback_uri"), in.text("verify_token")
	switch {
	case in.failed():
		return reject(req, in.err.metaError, in.err.details)
	case !in.has("override_callback_uri"):
		return in.reportUnread(success())
	}
	return in.reportUnread(succeeded(h.cfg.Webhooks.SetCallback(ctx, req, url, token, req.AppSecret)))
}

func succeeded(resp call.Response) call.Response {
	if resp.Status >= http.StatusMultipleChoices {
		return resp
	}
	return success()
}

// Apps handles GET /{id}/subscribed_apps.
func (h *Handler) Apps(context.Context, *call.Request) call.Response {
	type app struct {
		ID   string `json:"id"`
		Name string `json:"name"`
		Link string `json:"link"`
	}
	return list(struct {
		App app `json:"whatsapp_business_api_data"`
	}{app{ID: appID, Name: appName}})
}

const (
	appID   = "1"
	appName = "session-manager"
)

// Token handles GET /debug_token. It reports only the caller's own key as valid.
func (h *Handler) Token(_ context.Context, req *call.Request) call.Response {
	type token struct {
		App     string   `json:"app_id"`
		Name    string   `json:"application"`
		Valid   bool     `json:"is_valid"`
		Expires int64    `json:"expires_at"` // Unix time; 0 means never
		Scopes  []string `json:"scopes"`
	}
	t := token{App: appID, Name: appName, Valid: true, Scopes: []string{"whatsapp_business_management", "whatsapp_business_messaging"}}
	if requested := req.Arg("input_token"); requested != "" && req.Grant != nil && cloudapi.AppSecret(requested) != req.AppSecret {
		t.Valid, t.Scopes = false, []string{}
	} else if req.Grant != nil && !req.Grant.ValidUntil().IsZero() {
		t.Expires = req.Grant.ValidUntil().Unix()
	}
	return call.JSON(http.StatusOK, struct {
		Data token `json:"data"`
	}{t})
}
