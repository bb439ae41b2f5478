package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"session-manager/node/account"
	"session-manager/node/chatwoot"
)

// A Chatwoot bridge is a webhook whose calls package chatwoot makes. It checks before it repeats a request, so nearly all failures are
// retried in place, and a conversation keeps its order.

const (
	// serverErrorTries is the number of calls, about five minutes' worth, after which a 500 is blamed on the event and not on an outage.
	serverErrorTries = 30
	// connectTimeout limits connecting an inbox. The API caller waits meanwhile.
	connectTimeout = 20 * time.Second
)

// bridgeResult converts the error of chatwoot.Bridge. tries is the number of earlier calls for the event.
func bridgeResult(err error, tries int) callResult {
	res := callResult{err: err, unsent: true}
	if err == nil {
		res.status = http.StatusOK
	}
	if unsure, ok := errors.AsType[*chatwoot.UnsureError](err); ok {
		res.retryAfter = time.Until(unsure.Until)
	}

	if response, ok := errors.AsType[*chatwoot.StatusError](err); ok {
		res.status = response.Status
		res.retryAfter = parseRetryAfter(response.RetryAfter, time.Now())
		switch response.Status {
		case http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests:
		case http.StatusInternalServerError:
			res.unsent = tries < serverErrorTries
		default:
			res.unsent = response.Status/100 != 4
		}
	}
	return res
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
	return fmt.Errorf("%w: %s", account.ErrUnverified, callResult{err: err}.reason())
}
