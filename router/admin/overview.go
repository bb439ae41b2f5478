package admin

import (
	"cmp"
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) overviewRoutes() []call.Action {
	return []call.Action{
		{Name: "overview", Route: "GET /overview", Scope: keys.Read, Account: call.ByHeaderOrAll, Query: "limit",
			Flags: call.OwnAccounts | call.Expensive | call.Slow, Local: h.withOverview(overview)},
		operatorRoute("GET /cluster/missing", 0, h.withOverview(listMissingNodes)),
		commandRoute("DELETE /cluster/missing/{node}", "", call.Audited|call.Repeatable, h.withOverview(dismissNode)),
	}
}

// Overviews summarizes accounts and finds the nodes that have died.
type Overviews interface {
	// Overview summarizes the given accounts, or all accounts for nil. The caller must not modify the result.
	Overview(ctx context.Context, among []ownership.Cliente) (*account.Overview, error)
	// MissingNodes returns the nodes that have left the cluster without shutting down cleanly.
	MissingNodes(ctx context.Context) ([]account.NodeRecord, error)
	// DismissNode stops listing a node as missing.
	DismissNode(ctx context.Context, name string) error
}

func (h *Handler) withOverview(serve func(context.Context, *call.Request, Overviews) (call.Response, error)) handlerFunc {
	return func(ctx context.Context, req *call.Request) call.Response {
		source := h.cfg.Stores().Overviews
		if source == nil {
			return h.reject(req, rest.ErrStarting)
		}
		resp, err := serve(ctx, req, source)
		if err != nil {
			return h.reject(req, err)
		}
		return resp
	}
}

type overviewBody struct {
	AsOf     string `json:"as_of"`
	Accounts struct {
		Total  int                   `json:"total"`
		States map[account.State]int `json:"states"`
	} `json:"accounts"`
	Messages    []hourBody    `json:"messages"`
	Attention   attentionBody `json:"attention"`
	OnHoldSince *string       `json:"on_hold_since,omitempty"`
}

type hourBody struct {
	Hour     string `json:"hour"`
	Sent     int64  `json:"sent"`
	Failed   int64  `json:"failed"`
	Received int64  `json:"received"`
}

// attentionBody lists problems by kind. A kind is null if the caller's key may not see it.
type attentionBody struct {
	Unlinked   *sampleBody[problemBody]        `json:"unlinked_accounts"`
	Restricted *sampleBody[problemBody]        `json:"restricted_accounts"`
	Offline    *sampleBody[problemBody]        `json:"offline_accounts"`
	Phones     *sampleBody[problemBody]        `json:"offline_phones"`
	Gaps       *sampleBody[problemBody]        `json:"incomplete_gaps"`
	Suspended  *sampleBody[problemBody]        `json:"suspended_accounts"`
	Outboxes   *sampleBody[problemBody]        `json:"stuck_outboxes"`
	Webhooks   *sampleBody[failingWebhookBody] `json:"failing_webhooks"`
	Missed     *sampleBody[failingWebhookBody] `json:"missed_events"`
	Nodes      *sampleBody[missingNodeBody]    `json:"missing_nodes"`

	Paused   *sampleBody[outboxProblemBody] `json:"paused_outboxes"`
	Expiring *sampleBody[outboxProblemBody] `json:"expiring_batches"`
	Failed   *sampleBody[failuresBody]      `json:"failed_messages"`
	Waiting  *sampleBody[waitingChatsBody]  `json:"waiting_chats"`

	Full               *sampleBody[problemBody] `json:"full_accounts"`
	OutboxesWithoutKey *sampleBody[problemBody] `json:"outboxes_without_key"`
	BridgesWithoutKey  *sampleBody[problemBody] `json:"bridges_without_key"`
	UndeliveredEvents  *sampleBody[problemBody] `json:"undelivered_events"`
	WaitingPasskeys    *sampleBody[problemBody] `json:"waiting_passkeys"`
}

type sampleBody[T any] struct {
	Total int `json:"total"`
	Items []T `json:"items"`
}

func sampleOf[T, Body any](s account.Sample[T], limit int, bodyOf func(T) Body) *sampleBody[Body] {
	b := &sampleBody[Body]{Total: s.Total, Items: make([]Body, min(len(s.Items), limit))}
	for i := range b.Items {
		b.Items[i] = bodyOf(s.Items[i])
	}
	return b
}

type problemBody struct {
	Cliente int64   `json:"cliente_id"`
	Label   *string `json:"label"`
	Reason  *string `json:"reason"`
	Since   *string `json:"since"`
	Waiting int     `json:"waiting,omitempty"`

	BannedUntil *string `json:"banned_until,omitempty"`
}

func problemOf(p account.Problem) problemBody {
	return problemBody{
		p.Cliente, rest.OrNull(p.Label), rest.OrNull(account.Sanitize(p.Reason)), rest.TimeOrNull(p.Since), p.Waiting,
		rest.TimeOrNull(p.BannedUntil),
	}
}

type outboxProblemBody struct {
	Cliente    int64   `json:"cliente_id"`
	Label      *string `json:"label"`
	Tag        *string `json:"tag"`
	Waiting    int     `json:"waiting"`
	WaitingFor *string `json:"waiting_for"`
	Until      *string `json:"until"`
	ExpiresAt  *string `json:"expires_at"`
}

func outboxProblemOf(p account.OutboxProblem) outboxProblemBody {
	return outboxProblemBody{
		Cliente: p.Cliente, Label: rest.OrNull(p.Label), Tag: rest.OrNull(p.Tag), Waiting: p.Waiting,
		WaitingFor: rest.OrNull(string(p.WaitingFor)), Until: rest.TimeOrNull(p.Until), ExpiresAt: rest.TimeOrNull(p.ExpiresAt),
	}
}

type failuresBody struct {
	Cliente   int64   `json:"cliente_id"`
	Label     *string `json:"label"`
	Failed    int64   `json:"failed"`
	LastError *string `json:"last_error_code"`
}

func failuresOf(f account.Failures) failuresBody {
	return failuresBody{f.Cliente, rest.OrNull(f.Label), f.Count, rest.OrNull(f.LastError)}
}

type waitingChatsBody struct {
	Cliente int64   `json:"cliente_id"`
	Label   *string `json:"label"`
	Chats   int     `json:"chats"`
	Since   string  `json:"since"`
}

func waitingChatsOf(p account.Problem) waitingChatsBody {
	return waitingChatsBody{p.Cliente, rest.OrNull(p.Label), p.Waiting, rest.Time(p.Since)}
}

type failingWebhookBody struct {
	ID       string  `json:"id"`
	Cliente  *int64  `json:"cliente_id"` // null for a webhook of all accounts
	URL      string  `json:"url"`
	Reason   *string `json:"reason"`
	Since    *string `json:"since"`
	Disabled bool    `json:"disabled"`
	undeliveredBody
}

func failingWebhookOf(w account.Webhook) failingWebhookBody {
	b := failingWebhookBody{
		ID: w.ID, URL: w.URL, Reason: rest.OrNull(cmp.Or(w.Reason, w.LastError, w.LastFailure.Reason)), Since: rest.TimeOrNull(w.FailingSince),
		Disabled: !w.Enabled, undeliveredBody: undeliveredOf(w.Undelivered),
	}
	if w.Cliente != 0 {
		b.Cliente = &w.Cliente
	}
	if b.Reason == nil && len(w.Held.Accounts) > 0 {
		b.Reason = new("the endpoint returned 410 for some accounts")
	}
	return b
}

type missingNodeBody struct {
	Name     string `json:"name"`
	LastSeen string `json:"last_seen_at"`
}

func missingNodesOf(nodes []account.NodeRecord, limit int) *sampleBody[missingNodeBody] {
	return sampleOf(account.Sample[account.NodeRecord]{Total: len(nodes), Items: nodes}, limit, func(n account.NodeRecord) missingNodeBody {
		return missingNodeBody{n.Name, rest.Time(n.LastSeen)}
	})
}

// coveredAccounts returns the accounts that a request covers, or nil for all.
func coveredAccounts(req *call.Request) []ownership.Cliente {
	switch {
	case req.Cliente != 0:
		return []ownership.Cliente{req.Cliente}
	case req.Grant != nil && !req.Grant.All:
		return append([]ownership.Cliente{}, req.Grant.Clientes...) // never nil
	}
	return nil
}

// overview handles GET /overview.
func overview(ctx context.Context, req *call.Request, source Overviews) (call.Response, error) {
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return call.Response{}, err
	}
	among := coveredAccounts(req)
	o, err := source.Overview(ctx, among)
	if err != nil {
		return call.Response{}, err
	}
	b := overviewBody{AsOf: rest.Time(o.AsOf), OnHoldSince: rest.TimeOrNull(o.SuspendedSince), Attention: attentionBody{
		Unlinked: sampleOf(o.Unlinked, limit, problemOf), Restricted: sampleOf(o.Restricted, limit, problemOf),
		Phones: sampleOf(o.OfflinePhones, limit, problemOf), Suspended: sampleOf(o.SuspendedAccounts, limit, problemOf),
		Offline: sampleOf(o.Offline, limit, problemOf), Outboxes: sampleOf(o.StuckOutboxes, limit, problemOf),
		Paused: sampleOf(o.PausedOutboxes, limit, outboxProblemOf), Expiring: sampleOf(o.ExpiringBatches, limit, outboxProblemOf),
		Failed: sampleOf(o.FailedMessages, limit, failuresOf), Waiting: sampleOf(o.WaitingChats, limit, waitingChatsOf),
		Gaps: sampleOf(o.IncompleteGaps, limit, problemOf), Full: sampleOf(o.FullAccounts, limit, problemOf),
		OutboxesWithoutKey: sampleOf(o.OutboxesWithoutKey, limit, problemOf),
		BridgesWithoutKey:  sampleOf(o.BridgesWithoutKey, limit, problemOf),
		UndeliveredEvents:  sampleOf(o.UndeliveredEvents, limit, problemOf),
		WaitingPasskeys:    sampleOf(o.WaitingPasskeys, limit, problemOf),
	}}
	b.Accounts.States = o.States
	for _, n := range o.States {
		b.Accounts.Total += n
	}
	for _, h := range o.Messages {
		b.Messages = append(b.Messages, hourBody{rest.Time(h.Hour), h.Sent, h.Failed, h.Received})
	}
	if req.HasScope(keys.Webhooks) {
		b.Attention.Webhooks = sampleOf(o.FailingWebhooks, limit, failingWebhookOf)
		b.Attention.Missed = sampleOf(o.MissedEvents, limit, failingWebhookOf)
	}
	if among == nil && req.HasScope(keys.Operator) {
		nodes, err := source.MissingNodes(ctx)
		if err != nil {
			return call.Response{}, err
		}
		b.Attention.Nodes = missingNodesOf(nodes, limit)
	}
	return call.JSON(http.StatusOK, b), nil
}

// listMissingNodes handles GET /cluster/missing. It is separate from GET /cluster, which must work without the database.
func listMissingNodes(ctx context.Context, _ *call.Request, source Overviews) (call.Response, error) {
	nodes, err := source.MissingNodes(ctx)
	return call.JSON(http.StatusOK, struct {
		Nodes []missingNodeBody `json:"nodes"`
	}{missingNodesOf(nodes, len(nodes)).Items}), err
}

// dismissNode handles DELETE /cluster/missing/{node}.
func dismissNode(ctx context.Context, req *call.Request, source Overviews) (call.Response, error) {
	nodes, err := source.MissingNodes(ctx)
	if err != nil {
		return call.Response{}, err
	}
	for _, n := range nodes {
		if n.Name == req.Arg("node") {
			return placementResponse(req, "", nil), source.DismissNode(ctx, n.Name)
		}
	}
	return req.Reject(codes.NodeNotFound, "No missing node has this name"), nil
}
