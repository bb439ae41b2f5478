package admin

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/lib/parse"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// checkMisspelledAccount rejects a webhook for all accounts that was meant for one, because it would get every tenant's messages. Gateways
// use similar headers for their own IDs, so the account must exist.
func (q *WebhookRequest) checkMisspelledAccount(ctx context.Context) error {
	id, _ := parse.Int(q.Arg(call.MisspelledAccount))
	if id <= 0 {
		return nil
	}

	if exists, err := q.exists(ctx, ownership.Cliente(id)); !exists {
		return err
	}
	return rest.InvalidError("The account's header is spelled X-Cliente-Id. Without it, this webhook would get the events of all accounts")
}

// duplicateWarning names an earlier webhook that sends some of the same events to the same URL, if the caller may see one.
func (q *WebhookRequest) duplicateWarning(ctx context.Context, w *account.Webhook) string {
	const maxCompared = 500
	scopes := []ownership.Cliente{q.Cliente}
	if q.Cliente != 0 && (q.Grant == nil || q.Grant.All) {
		scopes = append(scopes, 0)
	}

	for _, c := range scopes {
		others, _, _ := q.webhooks.List(ctx, c, 0, maxCompared) // the webhook exists, so an error costs only the warning
		for _, other := range others {
			if other.ID != w.ID && other.Enabled && other.URL == w.URL && w.Format != account.FormatS3 && shareEvents(w, &other) {
				return "The webhook " + other.ID + " has the same URL, which now gets events twice; delete one of them"
			}
		}
	}
	return ""
}

func shareEvents(a, b *account.Webhook) bool {
	return slices.ContainsFunc(account.EventTypes, func(e account.EventType) bool { return a.Reads(e.Name) && b.Reads(e.Name) })
}
