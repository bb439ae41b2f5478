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

// One ID stands for a phone number and for its business account.

var errStarting = errors.New("this node is starting")

// numberBody is an account as a phone number.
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

// session is what GET /session says of an account.
type session struct {
	State       account.State `json:"state"`
	Phone       string        `json:"phone"`
	Name        string        `json:"name"`
	Restriction *struct {
		Reason string `json:"reason"`
	} `json:"restriction"`
}

// session returns the account. refused has a status if there is none.
func (d *Desk) session(q *call.Call) (s session, refused call.Answer) {
	a := d.native(q, "GET /session", nil)
	if a.Status != http.StatusOK || json.Unmarshal(a.Body, &s) != nil {
		return s, a
	}
	return s, refused
}

func (s *session) isBanned() bool {
	return s.State == account.DisconnectedBanned || s.Restriction != nil
}

// number returns what is said of an account. refused has a status if there is nothing.
func (d *Desk) number(ctx context.Context, q *call.Call) (b numberBody, refused call.Answer) {
	s, refused := d.session(q)
	if refused.Status != 0 {
		return b, refused
	}
	if s.Phone == "" {
		return b, refuse(q, notLinked, "The cliente isn't linked to a phone yet")
	}
	name := cmp.Or(s.Name, s.Phone)
	b = numberBody{
		ID: q.Cliente.String(), Phone: "+" + s.Phone, Verified: name, Name: name, Status: codes.Disconnected.Name,
		Quality: "UNKNOWN", Code: "VERIFIED", Platform: "CLOUD_API", Throughput: throughput{"STANDARD"}, Zone: "0",
	}
	switch {
	case s.isBanned():
		b.Status = codes.Banned.Name
	case s.State == account.Ready:
		b.Status = "CONNECTED"
	}
	if !q.May(keys.Webhooks) { // a URL may hold a password
		return b, refused
	}
	url, err := d.cfg.Webhooks.Callback(ctx, q)
	if err != nil {
		return b, q.Refuse(codes.StoreUnavailable)
	}
	if url != "" {
		b.Webhooks = &callbackBody{url}
	}
	return b, refused
}

// Number answers GET /{id} of an account.
func (d *Desk) Number(ctx context.Context, q *call.Call) call.Answer {
	b, refused := d.number(ctx, q)
	if refused.Status != 0 {
		return refused
	}
	return call.JSON(http.StatusOK, b)
}

// Numbers answers GET /{id}/phone_numbers.
func (d *Desk) Numbers(ctx context.Context, q *call.Call) call.Answer {
	b, refused := d.number(ctx, q)
	if refused.Status != 0 {
		return refused
	}
	return list(b)
}

// list answers with a list that has no further page.
func list(all ...any) call.Answer {
	return call.JSON(http.StatusOK, struct {
		Data []any `json:"data"`
	}{all})
}

// SetUp answers POST /{id}, which sets where the account's events go.
func (d *Desk) SetUp(ctx context.Context, q *call.Call) call.Answer {
	return d.setCallback(ctx, q, read(q).object("webhook_configuration"))
}

// Subscribe answers POST /{id}/subscribed_apps. Without a callback it changes nothing: there are no apps.
func (d *Desk) Subscribe(ctx context.Context, q *call.Call) call.Answer {
	if len(q.Body) == 0 {
		return done()
	}
	return d.setCallback(ctx, q, read(q))
}

// Unsubscribe answers DELETE /{id}/subscribed_apps.
func (d *Desk) Unsubscribe(ctx context.Context, q *call.Call) call.Answer {
	return succeeded(d.cfg.Webhooks.SetCallback(ctx, q, "", "", ""))
}

func (d *Desk) setCallback(ctx context.Context, q *call.Call, in object) call.Answer {
	url, token := in.text("override_callback_uri"), in.text("verify_token")
	switch {
	case in.isWrong():
		return refuse(q, in.then.fault, in.then.details)
	case !in.has("override_callback_uri"):
		return in.reportUnread(done())
	}
	return in.reportUnread(succeeded(d.cfg.Webhooks.SetCallback(ctx, q, url, token, q.AppSecret)))
}

func succeeded(a call.Answer) call.Answer {
	if a.Status >= http.StatusMultipleChoices {
		return a
	}
	return done()
}

// Apps answers GET /{id}/subscribed_apps.
func (d *Desk) Apps(context.Context, *call.Call) call.Answer {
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

// Token answers GET /debug_token, by which software asks what its key allows, or that of another caller.
func (d *Desk) Token(_ context.Context, q *call.Call) call.Answer {
	type token struct {
		App     string   `json:"app_id"`
		Name    string   `json:"application"`
		Valid   bool     `json:"is_valid"`
		Expires int64    `json:"expires_at"` // in Unix time; 0: never
		Scopes  []string `json:"scopes"`
	}
	t := token{App: appID, Name: appName, Valid: true, Scopes: []string{"whatsapp_business_management", "whatsapp_business_messaging"}}
	if asked := q.Arg("input_token"); asked != "" && q.Grant != nil && cloudapi.AppSecret(asked) != q.AppSecret {
		t.Valid, t.Scopes = false, []string{}
	} else if q.Grant != nil && !q.Grant.Expires.IsZero() {
		t.Expires = q.Grant.Expires.Unix()
	}
	return call.JSON(http.StatusOK, struct {
		Data token `json:"data"`
	}{t})
}
