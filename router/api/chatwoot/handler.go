// Package chatwoot serves the callback through which Chatwoot reports its agents' messages, and turns them into outbox items. Package
// node/chatwoot has the other direction.
//
// Chatwoot calls once, and waits 5 seconds. After an error it marks the message as failed, and the agent can retry it. So a callback
// commits before it responds with 200, never waits for the account, and is safe to repeat.
package chatwoot

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/chatwoot"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/api/outbox"
	"session-manager/router/api/rejected"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// Store holds what the bridges know about Chatwoot's contacts and messages.
type Store interface {
	chatwoot.Store
	// ContactsKnownAs returns the contacts with a source ID or with an ID of Chatwoot.
	ContactsKnownAs(ctx context.Context, w *account.Webhook, sourceID string, id int64) ([]account.ChatwootContact, error)
	// LastIncoming is like LastMessage for incoming messages.
	LastIncoming(ctx context.Context, w *account.Webhook, conversation int64) (account.ChatwootMessage, error)
	// MarkRestored sets Restored for the parts of a message, and reports whether it was unset.
	MarkRestored(ctx context.Context, w *account.Webhook, conversation, id int64) (bool, error)
	// Queue adds an outbox item for each request, and stores the part at the same index, in one transaction. If a request's key is taken,
	// it does nothing.
	Queue(ctx context.Context, w *account.Webhook, requests []account.OutboxRequest, parts []account.ChatwootMessage) error
}

// Webhooks changes stored webhooks.
type Webhooks interface {
	Change(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error)
}

// Stores are the dependencies that exist only once the node has started.
type Stores struct {
	Bridge   *chatwoot.Bridge
	Records  Store
	Webhooks Webhooks
}

// Config holds what the route needs besides the api.Handler. The functions return nil values while the node is starting.
type Config struct {
	Rejected func() rejected.Store
	Stores   func() Stores
	Outbox   func() outbox.Stores
	// KeyProblem returns why a bridge's API key no longer lets it send, or "".
	KeyProblem func(ctx context.Context, bridge *account.Webhook) (string, error)
	// KeyName returns the name of the key that account.Chatwoot.APIKey refers to.
	KeyName func(ref string) string
	// ResumeBot has the account's owner end the pause of a chat, as a part of the request outer.
	ResumeBot func(outer *call.Request, c ownership.Cliente, chat string) call.Response
}

const (
	// maxLookups limits the concurrent lookups of tokens. Anyone can cause one, and must not be able to take all database connections.
	maxLookups = 4
	// maxSkew is how far the time of a signature may be from ours.
	maxSkew = 5 * time.Minute
)

type handler struct {
	api     *api.Handler
	cfg     Config
	lookups chan struct{} // holds an element for each lookup in flight
}

// Routes returns this package's row of the route table.
func Routes(base *api.Handler, cfg Config) []call.Action {
	h := &handler{api: base, cfg: cfg, lookups: make(chan struct{}, maxLookups)}
	return []call.Action{
		{Name: "chatwoot", Route: "POST /chatwoot/{id}/{token}", Account: call.NoAccount,
			Flags: call.HasBody | call.SignedByChatwoot | call.Repeatable, CheckToken: h.checkToken, Local: h.serve},
	}
}

// checkToken lets a request pass if its URL belongs to a bridge, whose share of the node's memory its body then counts against.
func (h *handler) checkToken(ctx context.Context, req *call.Request) (rejected call.Response, ok bool) {
	select {
	case h.lookups <- struct{}{}:
		defer func() { <-h.lookups }()
	case <-ctx.Done():
		return req.Reject(codes.ServerBusy), false
	}

	webhook, err := h.findBridge(ctx, req)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err), false
	}
	req.SetTenant(webhook.ID)
	return rejected, true
}

// findBridge returns the bridge that a request's URL belongs to.
func (h *handler) findBridge(ctx context.Context, req *call.Request) (*account.Webhook, error) {
	bridge := h.cfg.Stores().Bridge
	if bridge == nil {
		return nil, rest.ErrStarting
	}

	cliente, err := ownership.ParseCliente(req.Arg("id"))
	if err != nil {
		return nil, account.ErrNoWebhook
	}
	return bridge.Find(ctx, cliente, req.Arg("token"))
}

func (h *handler) serve(ctx context.Context, req *call.Request) call.Response {
	webhook, err := h.findBridge(ctx, req)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}

	stores := h.cfg.Stores()
	c := &callback{handler: h, bridge: stores.Bridge, store: stores.Records, outbox: h.cfg.Outbox(), webhook: webhook}
	if !h.checkSignature(ctx, req, webhook) {
		return req.Reject(codes.Unauthorized, "The signature doesn't match the inbox's secret, or the clocks differ")
	}

	var event struct {
		Name string `json:"event"`
	}
	err = json.Unmarshal(req.Body, &event)
	mayResume := event.Name == statusChanged && webhook.Chatwoot.ResumeBot
	if err == nil && event.Name != messageCreated && event.Name != messageUpdated && !mayResume {
		return accepted // other events use the same fields for other types
	}
	if err := jsonbody.CheckLimits(req.Body); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}

	switch {
	case mayResume && json.Unmarshal(req.Body, &c.Conversation) == nil:
		err = c.resumeBot(ctx, req)
	case err != nil || json.Unmarshal(req.Body, &c.message) != nil:
		return req.Reject(codes.InvalidRequest, "The body is not an event of Chatwoot")
	case c.Account.ID != webhook.Chatwoot.AccountID || c.Inbox.ID != webhook.Chatwoot.InboxID:
		return req.Reject(codes.Forbidden, "The message belongs to another inbox")
	default:
		err = c.handle(ctx)
	}

	if err != nil {
		h.api.Log.Warn("handling a message from Chatwoot failed", "cliente", webhook.Cliente, "err", err, "request_id", req.RequestID)
		return req.Reject(codes.ServerBusy, "The message could not be handled; retry it in Chatwoot")
	}
	return accepted
}

var accepted = call.JSON(http.StatusOK, struct {
	OK bool `json:"ok"`
}{true})

// checkSignature reports whether a callback has the signature that its bridge requires. It stores a change of that result, so that the
// bridge shows when agents can't send.
func (h *handler) checkSignature(ctx context.Context, req *call.Request, webhook *account.Webhook) bool {
	secret := webhook.Chatwoot.Secret
	isBad := secret != "" && !isSigned(req, secret)
	if isBad == webhook.Chatwoot.BadSignature {
		return !isBad
	}

	_, err := h.cfg.Stores().Webhooks.Change(ctx, webhook.ID, func(w *account.Webhook) error {
		w.Chatwoot.BadSignature = isBad && w.Chatwoot.Secret == secret
		return nil
	})
	if isBad || err != nil {
		h.api.Log.Warn("the signatures of a Chatwoot inbox have changed", "cliente", webhook.Cliente, "valid", !isBad, "err", err)
	}
	return !isBad
}

// isSigned reports whether a request has a recent signature that was made with the inbox's secret.
func isSigned(req *call.Request, secret string) bool {
	timestamp := req.Arg(call.ChatwootTimestamp)
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil || time.Since(time.Unix(seconds, 0)).Abs() > maxSkew {
		return false
	}

	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(timestamp + "."))
	mac.Write(req.Body)
	return hmac.Equal([]byte(req.Arg(call.ChatwootSignature)), []byte("sha256="+hex.EncodeToString(mac.Sum(nil))))
}
