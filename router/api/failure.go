package api

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

const (
	// storagePause is the Retry-After for an account at its storage limit. Nothing tells when its webhooks or its outbox will catch up.
	storagePause = 10 * time.Second
	// overloadPause is the shortest Retry-After of an overloaded node. The longest is twice that, so that retries don't arrive in waves.
	overloadPause = 5 * time.Second
	// rateLimitPause is the Retry-After for a WhatsApp rate limit that specifies no backoff.
	rateLimitPause = time.Minute
)

// failure is what callers learn about a session's error, from a response or from an outbox item.
type failure struct {
	code       *codes.Code // nil if the request should go to the next owner
	message    string
	retryable  bool
	retryAfter int // in seconds; 0 if there is no such time

	rejected      *account.RejectedError // set if WhatsApp has rejected the request
	missingScopes keys.Scopes
}

// newFailure returns a failure with the defaults of its code.
func newFailure(code *codes.Code, message string) failure {
	f := failure{code: code, message: message, retryable: code.Retryable()}
	if f.retryable {
		f.retryAfter = call.DefaultRetryAfter
	}
	return f
}

// lasting returns f with the time after which a retry can succeed.
func (f failure) lasting(d time.Duration) failure {
	f.retryAfter = call.Seconds(d)
	return f
}

// sessionFailure describes any error of a session.
func sessionFailure(err error) failure {
	code, message := describe(err)
	fetch, isFetch := errors.AsType[*account.FetchError](err)

	switch {
	case code == nil:
		return failure{message: reasonMoved + ": " + err.Error()}
	case code == codes.MediaFetchFailed && isFetch && fetch.Permanent:
		return failure{code: code, message: fetch.Error()}
	case code == codes.MediaFetchFailed && isFetch:
		return newFailure(code, fetch.Error())
	case code == codes.AccountStorageFull:
		return newFailure(code, code.Text).lasting(storagePause)
	case errors.Is(err, account.ErrOverloaded):
		return newFailure(code, message).lasting(overloadPause + rand.N(overloadPause))
	}
	return newFailure(code, message)
}

// sendFailure describes the error of a send, or of a lookup that preceded it.
func sendFailure(err error) failure {
	var rejected *account.RejectedError
	var paced *account.PacedError
	var throttled *account.ThrottledError
	var album *account.IncompleteAlbumError
	var newChat *account.NewChatError
	var storyLimit *account.StoryLimitError

	switch {
	case errors.As(err, &album):
		return newFailure(codes.OutcomeUnknown,
			"Only a part of the album was sent; repeat the request with the same Idempotency-Key to complete it. The cause: "+album.Reason)
	case errors.As(err, &rejected):
		return whatsAppFailure(rejected)
	case errors.As(err, &throttled):
		f := newFailure(codes.WhatsAppLimited, "WhatsApp has paused number lookups for this account, and nothing was sent; wait for Retry-After")
		f.rejected = &account.RejectedError{Code: account.RejectedRate}
		return f.lasting(throttled.Remaining)
	case errors.Is(err, account.ErrReceivedFile):
		return failure{code: codes.Forbidden, message: call.ReceivedFileNeedsRead, missingScopes: keys.Read}
	case errors.As(err, &newChat) && newChat.Reason == account.WaitRestriction:
		return newFailure(codes.ReachoutLocked, codes.ReachoutLocked.Text).lasting(time.Until(newChat.Until))
	case errors.As(err, &newChat):
		return newFailure(codes.NewChatLimit, codes.NewChatLimit.Text).lasting(time.Until(newChat.Until))
	case errors.As(err, &storyLimit):
		return newFailure(codes.StoryLimit, storyLimit.Error()).lasting(time.Until(storyLimit.Until))
	case errors.As(err, &paced):
		const message = "The message was not sent because this account's sends are paced (send_pace_ms, or its plan); " +
			"retry, or send Prefer: wait=SECONDS"
		return newFailure(codes.RateLimited, message).lasting(paced.Remaining)
	}
	return sessionFailure(err)
}

// whatsAppFailure describes a request that WhatsApp rejected. A permanent rejection is never a 5xx, because job queues retry those.
func whatsAppFailure(r *account.RejectedError) failure {
	code, message := r.Describe()
	f := failure{code: code, message: message, retryable: code.Retryable(), rejected: r}

	switch code {
	case codes.ReachoutLocked:
		return f.lasting(time.Until(r.Until).Truncate(time.Second))
	case codes.WhatsAppLimited:
		return f.lasting(cmp.Or(r.Backoff, rateLimitPause))
	}
	return f
}

// whatsAppErrorBody is the response to a request that WhatsApp rejected.
type whatsAppErrorBody struct {
	call.FullErrorBody
	WhatsAppCode int     `json:"whatsapp_code"`
	Until        *string `json:"until,omitempty"`
}

// response returns the response that reports f.
func (f failure) response(req *call.Request) (resp call.Response) {
	if f.code == nil {
		return call.NotStarted(f.message)
	}

	body := req.ErrorBody(f.code, f.message)
	body.Retryable = f.retryable
	if f.rejected == nil {
		resp = req.RejectWith(f.code, body, f.retryAfter)
	} else {
		resp = call.JSON(f.code.Status, whatsAppErrorBody{body, f.rejected.Code, rest.TimeOrNull(f.rejected.Until)})
		resp.RetryAfter = f.retryAfter
	}

	resp.MissingScopes = f.missingScopes
	return resp
}
