package webhook

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

// target delivers events in one format.
type target interface {
	// wants reports whether the format can represent an event to which the webhook subscribes.
	wants(h *hook, e *account.Event) bool
	// deliver makes one call.
	deliver(ctx context.Context, d *Dispatcher, r request) result
	// test makes a harmless call. r has an event without content, and phone is the account's number or "".
	test(ctx context.Context, d *Dispatcher, r request, phone string) result
	// keepsOrder reports whether the receiver shows events as they arrive. No event then overtakes another in its chat while the receiver is
	// unavailable.
	keepsOrder() bool
}

// request is what a target sends.
type request struct {
	hook    *hook
	cliente ownership.Cliente
	hold    *ownership.Hold // nil in a test call
	event   *account.Event
	tries   int // earlier calls for the event
}

func (h *hook) target() target {
	switch h.Format {
	case account.FormatHub:
		return hubTarget
	case account.FormatCloud:
		return cloudTarget
	case account.FormatChatwoot:
		return chatwootTarget{}
	case account.FormatS3:
		return s3Target{}
	}
	return eventTarget
}

// outcome says what a call has done.
type outcome uint8

const (
	unavailable outcome = iota // nothing, so the call is safe to repeat
	rejected                   // the call has failed, but the receiver may have acted on it
	done
)

// result is the result of a call.
type result struct {
	outcome  outcome
	status   int // 0: no response
	err      error
	response account.ErrorResponse
	header   http.Header // that of an error response

	retryAfter    time.Duration // the pause that the endpoint asks for; 0: none
	pausesAccount bool          // that pause applies to all of the account's events, although the call was rejected
	onlyThisChat  bool          // the receiver is unavailable to this event's chat, but works for others
	isFinal       bool          // a retry would fail too

	node    string                  // the node that made the call; optional
	attempt *account.WebhookAttempt // set by worker.call
}

// isAborted reports whether this node has canceled the call, because it releases the account or shuts down.
func (res result) isAborted() bool { return errors.Is(res.err, context.Canceled) }

// isGone reports whether the endpoint has been removed permanently.
func (res result) isGone() bool { return res.err == nil && res.status == http.StatusGone }

// isUnsent reports whether the receiver hasn't even seen the event, unlike one that responds with 503.
func (res result) isUnsent() bool { return res.outcome == unavailable && res.err != nil }

// reason is like cause, and also names the node.
func (res result) reason() string { return account.OnNode(res.cause(), res.node) }

// cause describes the failure, or returns "" after a success. It omits the URL, which may contain a secret, and details meant for
// this node's operator. The text is safe to store in the database, even if the peer sent invalid UTF-8 or NUL.
func (res result) cause() string {
	var netErr net.Error
	switch {
	case errors.As(res.err, &netErr) && netErr.Timeout():
		return "the request timed out"
	case res.err != nil:
		return strings.ReplaceAll(strings.ToValidUTF8(netguard.SafeMessage(res.err), "?"), "\x00", "?")
	case res.status/100 == 3:
		return "the endpoint returned " + strconv.Itoa(res.status) + "; redirects are not followed, so update the webhook's url"
	case res.status/100 != 2:
		return "the endpoint returned " + strconv.Itoa(res.status)
	}
	return ""
}

// describe returns the record of a call that has just ended.
func (res result) describe(e *account.Event, start time.Time, tries int) *account.WebhookAttempt {
	return &account.WebhookAttempt{
		Event: e.Name, EventID: e.ID, Try: tries + 1, At: start, Duration: time.Since(start), Status: res.status, Reason: res.reason(),
		Response: res.response, Node: res.node,
	}
}

// post sends an event once. tries is the number of earlier calls.
func (d *Dispatcher) post(ctx context.Context, h *hook, hold *ownership.Hold, e *account.Event, tries int) result {
	res := h.target().deliver(ctx, d, request{h, hold.Cliente(), hold, e, tries})
	res.node = d.node
	return res
}

// unverified returns the error for an endpoint that has failed while its webhook was being set up.
func (d *Dispatcher) unverified(reason string) error {
	return fmt.Errorf("%w: %s", account.ErrUnverified, account.OnNode(reason, d.node))
}
