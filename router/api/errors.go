package api

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// moveErrors mean that the session has ended on this node.
var moveErrors = []error{
	ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrNotOwner, ownership.ErrReleased, ownership.ErrDraining,
	ownership.ErrHandedOver,
}

// describe returns the code and the message for a session's error. The code is nil if the request should go to the next owner.
func describe(err error) (code *codes.Code, message string) {
	switch {
	case errors.Is(err, ownership.ErrUnknownOutcome): // whatever its cause, because any other code promises that nothing was done
		return codes.OutcomeUnknown, "WhatsApp did not acknowledge in time - outcome unknown, repeat with the same Idempotency-Key"
	case slices.ContainsFunc(moveErrors, func(moved error) bool { return errors.Is(err, moved) }):
		return nil, ""
	}

	if code, message = codes.Of(err); code == nil {
		return codes.SendFailed, fmt.Sprint(err)
	}
	return code, message
}

// storagePause is the Retry-After for an account at its storage limit. Nothing tells when its webhooks or its outbox will catch up.
const storagePause = 10 * time.Second

// RejectError returns the response to a session's error.
func RejectError(req *call.Request, err error) call.Response {
	code, message := describe(err)
	fetch, isFetch := errors.AsType[*account.FetchError](err)

	switch {
	case code == nil:
		return call.NotStarted(reasonMoved + ": " + err.Error())
	case code == codes.MediaFetchFailed && isFetch:
		return rejectFetch(req, fetch)
	case code == codes.AccountStorageFull:
		return req.RejectFor(storagePause, code)
	}
	return req.Reject(code, message)
}

// rejectSend maps the error of a send, or of a lookup that preceded it, to a response.
func rejectSend(req *call.Request, err error) call.Response {
	var rejected *account.RejectedError
	var paced *account.PacedError
	var throttled *account.ThrottledError
	var album *account.IncompleteAlbumError
	var newChat *account.NewChatError
	var storyLimit *account.StoryLimitError
	switch {
	case errors.As(err, &album):
		return req.Reject(codes.OutcomeUnknown,
			"Only a part of the album was sent; repeat the request with the same Idempotency-Key to complete it. The cause: "+album.Reason)
	case errors.As(err, &rejected):
		return rejectWhatsAppError(req, rejected)
	case errors.As(err, &throttled):
		resp := call.JSON(codes.WhatsAppLimited.Status, whatsAppErrorBody{
			FullErrorBody: req.ErrorBody(codes.WhatsAppLimited,
				"WhatsApp has paused number lookups for this account, and nothing was sent; wait for Retry-After"),
			WhatsAppCode: account.RejectedRate,
		})
		resp.RetryAfter = call.Seconds(throttled.Remaining)
		return resp
	case errors.Is(err, account.ErrReceivedFile):
		return req.RejectReceivedFile()
	case errors.As(err, &newChat) && newChat.Reason == account.WaitRestriction:
		return req.RejectFor(time.Until(newChat.Until), codes.ReachoutLocked)
	case errors.As(err, &newChat):
		return req.RejectFor(time.Until(newChat.Until), codes.NewChatLimit)
	case errors.As(err, &storyLimit):
		return req.RejectFor(time.Until(storyLimit.Until), codes.StoryLimit, storyLimit.Error())
	case errors.As(err, &paced):
		return req.RejectFor(paced.Remaining, codes.RateLimited,
			"The message was not sent because this account's sends are paced (send_pace_ms); retry, or send Prefer: wait=SECONDS")
	}
	return RejectError(req, err)
}

// whatsAppErrorBody is the response to a request that WhatsApp rejected. A permanent rejection is never a 5xx, because
// job queues retry those.
type whatsAppErrorBody struct {
	call.FullErrorBody
	WhatsAppCode int     `json:"whatsapp_code"`
	Until        *string `json:"until,omitempty"`
}

// rateLimitPause is the Retry-After for a WhatsApp rate limit that specifies no backoff.
const rateLimitPause = time.Minute

func rejectWhatsAppError(req *call.Request, r *account.RejectedError) call.Response {
	code, message := r.Describe()
	resp := call.JSON(code.Status, whatsAppErrorBody{
		FullErrorBody: req.ErrorBody(code, message), WhatsAppCode: r.Code, Until: rest.TimeOrNull(r.Until),
	})

	switch code {
	case codes.ReachoutLocked:
		resp.RetryAfter = max(1, int(time.Until(r.Until).Seconds()))
	case codes.WhatsAppLimited:
		resp.RetryAfter = call.Seconds(cmp.Or(r.Backoff, rateLimitPause))
	}
	return resp
}

// rejectNotReady explains why a request that needs a READY session can't run.
func rejectNotReady(req *call.Request, snap account.Snapshot) call.Response {
	if snap.Stopped {
		return req.Reject(codes.SessionStopped)
	}
	if snap.State.IsTransitional() {
		switch snap.LastError.Code {
		case codes.ProxyFailed.Name:
			return req.Reject(codes.WhatsAppUnavailable,
				"The message was not sent because the account's proxy cannot reach WhatsApp; check GET /session/settings: "+snap.LastError.Message)
		case codes.ConnectFailed.Name:
			return req.Reject(codes.WhatsAppUnavailable, "The message was not sent because the account's node cannot reach WhatsApp; "+
				"retry, and check the node's network, DNS and firewall: "+snap.LastError.Message)
		case codes.StoreUnavailable.Name:
			return RejectError(req, account.ErrStoreUnavailable)
		case codes.StoreFailed.Name:
			return RejectError(req, account.ErrStoreFailed)
		}
	}
	return req.Reject(codes.SessionNotReady, "WhatsApp session not ready. Current state: "+string(snap.State))
}

// rejectFetch rejects a request whose file could not be downloaded. Only a temporary failure is retryable and has
// Retry-After.
func rejectFetch(req *call.Request, err *account.FetchError) call.Response {
	if !err.Permanent {
		return req.Reject(codes.MediaFetchFailed, err.Error())
	}
	body := req.ErrorBody(codes.MediaFetchFailed, err.Error())
	body.Retryable = false
	return call.JSON(codes.MediaFetchFailed.Status, body)
}

// CodeOf returns the code for a session's error, or nil if the request should go to the next owner.
func CodeOf(err error) *codes.Code {
	code, _ := describe(err)
	return code
}

// OwnerMoved reports whether err means that the session has ended here, so that the request should go to the next owner.
func OwnerMoved(err error) bool { return CodeOf(err) == nil }
