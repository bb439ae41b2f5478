package webhook

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"session-manager/node/account"
	"session-manager/node/chatwoot"
)

const (
	// serverErrorTries is the number of calls, about five minutes' worth, after which a 500 is blamed on the event and not on an outage.
	serverErrorTries = 30
	// connectTimeout limits connecting an inbox. The API caller waits meanwhile.
	connectTimeout = 20 * time.Second
)

// chatwootTarget leaves its calls to package chatwoot. That checks before it repeats a request, so nearly all failures count as
// unavailable, and a conversation keeps its order.
type chatwootTarget struct{}

func (chatwootTarget) wants(*hook, *account.Event) bool { return true }

func (chatwootTarget) keepsOrder() bool { return true }

func (chatwootTarget) deliver(ctx context.Context, d *Dispatcher, r request) result {
	var conn connection
	return bridgeResult(d.bridge.Deliver(conn.trace(ctx), r.hold, &r.hook.Webhook, r.event, r.tries), r.tries, &conn)
}

func (chatwootTarget) test(ctx context.Context, d *Dispatcher, r request, _ string) result {
	var conn connection
	return bridgeResult(d.bridge.Check(conn.trace(ctx), &r.hook.Webhook), 0, &conn)
}

// bridgeResult converts the error of a Bridge. tries is the number of earlier calls for the event.
func bridgeResult(err error, tries int, conn *connection) result {
	if err == nil {
		return result{outcome: done, status: http.StatusOK}
	}

	res := result{outcome: unavailable, err: err, onlyThisChat: errors.Is(err, chatwoot.ErrDownload)}
	if unsure, ok := errors.AsType[*chatwoot.UnsureError](err); ok {
		res.retryAfter = time.Until(unsure.Until)
		res.onlyThisChat = true
	}

	if response, ok := errors.AsType[*chatwoot.StatusError](err); ok {
		res.status = response.Status
		res.retryAfter = parseRetryAfter(response.RetryAfter, time.Now())
		res.response = conn.errorResponse(response.Body)
		if blamesEvent(response, tries) {
			res.outcome = rejected
		}
	}
	return res
}

func blamesEvent(response *chatwoot.StatusError, tries int) bool {
	switch response.Status {
	case http.StatusNotFound:
		return response.IsDeleted()
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests:
		return false
	case http.StatusInternalServerError:
		return tries >= serverErrorTries
	}
	return response.Status/100 == 4
}

// validateChatwoot checks the settings that are specific to the format chatwoot.
func validateChatwoot(w, old *account.Webhook) error {
	isBridge := w.Format == account.FormatChatwoot
	switch c := &w.Chatwoot; {
	case old.Format != "" && isBridge != (old.Format == account.FormatChatwoot):
		return invalid("format can't be changed to or from chatwoot; create a new webhook and delete this one")
	case !isBridge && c.Setup != nil:
		return invalid("the field chatwoot requires format chatwoot")
	case !isBridge:
		return nil
	case w.Cliente == 0:
		return invalid("format chatwoot requires one account; set X-Cliente-Id")
	case strings.ContainsAny(w.URL, "?#@") || strings.Contains(w.URL, "/app/accounts/"):
		return invalid("url must be Chatwoot's base URL, such as https://desk.example")
	case c.AccountID < 1 || c.InboxID < 0:
		return invalid("chatwoot: account_id and inbox_id must be the numbers in the address of the inbox's page")
	case c.Token == "" || len(c.Token) > maxText || !httpguts.ValidHeaderFieldValue(c.Token):
		return invalid("chatwoot: token must be an administrator's access token; a new url needs it again")
	case old.Format != "" && (c.AccountID != old.Chatwoot.AccountID || c.InboxID != old.Chatwoot.InboxID):
		return invalid("chatwoot: account_id and inbox_id can't be changed; create a new bridge and delete this one")
	case c.HistoryMessages < 0 || c.HistoryMessages > account.MaxChatwootHistory:
		return invalid("chatwoot: history_messages must be between 0 and %d", account.MaxChatwootHistory)
	case !slices.Contains([]string{"", "en", "es", "pt"}, c.Language):
		return invalid("chatwoot: language must be en, es or pt")
	case !slices.Equal(w.Events, []string{"*"}) || w.UnlessBotPaused:
		return invalid("format chatwoot chooses its own events, so omit events and unless_bot_paused")
	}
	return nil
}

// connect connects the inbox of a bridge, if its settings ask for that. A failure wraps account.ErrUnverified.
func (s *Service) connect(ctx context.Context, w, old *account.Webhook) error {
	if w.Chatwoot.Setup == nil {
		return nil
	}
	release, err := s.Dispatcher.acquireTestSlot(ctx, &hook{Webhook: *w})
	if err != nil {
		return err
	}
	defer release()

	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	err = s.Dispatcher.bridge.Connect(ctx, w, old)
	if err == nil || errors.Is(err, account.ErrStoreUnavailable) {
		return err
	}
	return s.Dispatcher.unverified(result{err: err}.reason())
}
