package api

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// errorRow maps a session error to a response.
type errorRow struct {
	err     error       // nil matches every error
	code    *codes.Code // nil means retry on the next owner
	message string      // defaults to the code's text, and then to the error's
}

// errorTable maps session errors to responses. The first row that matches with errors.Is wins, so an error must come
// before any cause that it may wrap. 503 means that nothing was done and a retry is safe; 504 means that the outcome is
// unknown.
var errorTable = []errorRow{
	{ownership.ErrUnknownOutcome, codes.OutcomeUnknown,
		"WhatsApp did not acknowledge in time - outcome unknown, repeat with the same Idempotency-Key"},
	{err: ownership.ErrFenced},
	{err: ownership.ErrLeaseLost},
	{err: ownership.ErrNotOwner},
	{err: ownership.ErrReleased},
	{err: ownership.ErrDraining},
	{err: ownership.ErrHandedOver},
	{err: account.ErrInvalidRecipient, code: codes.InvalidRecipient},
	{err: account.ErrInvalidMessage, code: codes.InvalidRequest},
	{err: account.ErrFileTooLarge, code: codes.MediaTooLarge},
	{err: account.ErrFileUnsupported, code: codes.MediaUnsupported},
	{err: account.ErrFetchFailed, code: codes.MediaFetchFailed},
	{err: account.ErrUploadFailed, code: codes.UploadFailed},
	{err: account.ErrMediaBusy, code: codes.MediaBusy},
	{err: account.ErrNoFile, code: codes.MediaUnknown},
	{err: account.ErrPhoneOffline, code: codes.PhoneOffline},
	{account.ErrFileGone, codes.MediaGone, "This file has expired at WhatsApp, or is about to; send the file itself instead"},
	{account.ErrNoPhoneSession, codes.PhoneOffline, "The account has no encrypted session with its phone yet; send any message, then retry"},
	{err: account.ErrNoHistoryAnchor, code: codes.NoHistoryAnchor},
	{err: account.ErrNoSuchMessage, code: codes.MessageNotFound},
	{err: account.ErrMessageReadable, code: codes.MessageReadable},
	{err: account.ErrRecoveryClosed, code: codes.RecoveryClosed},
	{err: account.ErrNotRecoverable, code: codes.NotRecoverable},
	{err: account.ErrEditClosed, code: codes.EditClosed},
	{err: account.ErrDeleteClosed, code: codes.DeleteClosed},
	{err: account.ErrMessageDeleted, code: codes.MessageDeleted},
	{err: account.ErrNotAdmin, code: codes.NotAdmin},
	{account.ErrNoRecipientDevice, codes.SendFailed, "Message reached no device of the recipient"},
	{err: account.ErrNotOnWhatsApp, code: codes.NotOnWhatsApp},
	{account.ErrLIDUnknown, codes.NotOnWhatsApp, "WhatsApp has no user with this LID"},
	{err: account.ErrGroupUnknown, code: codes.GroupUnknown},
	{err: account.ErrChannelUnknown, code: codes.ChannelUnknown},
	{account.ErrNotChannelAdmin, codes.NotAdmin, "Only the owner and the admins of a channel can post to it"},
	{account.ErrPostUnknown, codes.MessageNotFound, "The channel has no post with this server_id"},
	{account.ErrReactionNotAllowed, codes.RecipientRefused, "The channel does not allow this reaction; see reactions in GET /channels/{id}"},
	{err: account.ErrGroupChanged, code: codes.GroupChanged},
	{err: account.ErrGroupFull, code: codes.GroupFull},
	{err: account.ErrNotACommunity, code: codes.NotACommunity},
	{err: account.ErrAlreadyLinked, code: codes.AlreadyLinked},
	{err: account.ErrInviteRevoked, code: codes.InviteRevoked},
	{err: account.ErrNoPicture, code: codes.NoPicture},
	{err: account.ErrNoBusinessProfile, code: codes.NoBusinessProfile},
	{err: account.ErrPictureHidden, code: codes.PictureHidden},
	{err: account.ErrNoCall, code: codes.CallUnknown},
	{err: account.ErrPinLimit, code: codes.PinLimit},
	{err: account.ErrLabelLimit, code: codes.LabelLimit},
	{err: account.ErrLabelExists, code: codes.LabelExists},
	{err: account.ErrLabelUnknown, code: codes.LabelNotFound},
	{account.ErrNotInGroup, codes.RecipientRefused, "This account is not in the group"},
	{account.ErrAdminsOnly, codes.RecipientRefused, "Only admins can send messages to this group"},
	{account.ErrNoResponse, codes.WhatsAppUnavailable, "WhatsApp did not respond, and the message was not sent; retry"},
	{err: account.ErrAppStateNotReady, code: codes.AppStateNotReady},
	{err: account.ErrOptedOut, code: codes.RecipientOptedOut},
	{err: account.ErrStorageFull, code: codes.AccountStorageFull},
	{err: account.ErrStoryPrivacy, code: codes.StoryPrivacy},
	{err: account.ErrStoryNoRecipients, code: codes.StoryNoRecipients},
	{err: account.ErrStoryNotFound, code: codes.StoryNotFound},
	{err: account.ErrKeyReused, code: codes.KeyReused},
	{err: account.ErrIndexing, code: codes.Indexing},
	{err: account.ErrStoreFailed, code: codes.StoreFailed},
	{account.ErrStoreUnavailable, codes.StoreUnavailable, "Credential store unavailable, message not sent - retry"},
	{account.ErrBusy, codes.SessionBusy, "Too many messages are queued for this account; retry"},
	{nil, codes.SendFailed, ""},
}

// rowOf returns the first row of errorTable that matches err.
func rowOf(err error) errorRow {
	return errorTable[slices.IndexFunc(errorTable, func(r errorRow) bool { return r.err == nil || errors.Is(err, r.err) })]
}

// storagePause is the Retry-After for an account at its storage limit. Nothing tells when its webhooks or its outbox will catch up.
const storagePause = 10 * time.Second

// RejectError returns the response that errorTable specifies for err.
func RejectError(req *call.Request, err error) call.Response {
	r := rowOf(err)
	fetch, isFetch := errors.AsType[*account.FetchError](err)
	switch {
	case r.code == nil:
		return call.NotStarted(reasonMoved + ": " + err.Error())
	case r.code == codes.MediaFetchFailed && isFetch:
		return rejectFetch(req, fetch)
	case r.code == codes.AccountStorageFull:
		return req.RejectFor(storagePause, r.code)
	case r.message != "":
		return req.Reject(r.code, r.message)
	case r.code.Text != "":
		return req.Reject(r.code)
	}
	return req.Reject(r.code, err.Error())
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
			WhatsAppCode: codeRateLimited,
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

// WhatsApp error codes with a known meaning. Unknown codes become SEND_REFUSED.
const (
	codeRateLimited = 429
	codeSlowDown    = 420
)

// rateLimitPause is the Retry-After, in seconds, for a WhatsApp rate limit that specifies no backoff.
const rateLimitPause = 60

func rejectWhatsAppError(req *call.Request, r *account.RejectedError) call.Response {
	code, message, wait := codes.SendRefused, r.Error(), 0
	var until *string
	switch {
	case !r.Until.IsZero():
		code, message, until = codes.ReachoutLocked, codes.ReachoutLocked.Text, rest.TimeOrNull(r.Until)
		wait = max(1, int(time.Until(r.Until).Seconds()))
	case r.Code == account.RejectedReachout:
		code = codes.RecipientRefused
		message = "WhatsApp does not allow this account to message this recipient (463); the recipient has to write first"
	case r.Code == codeRateLimited, r.Code == codeSlowDown:
		code, wait = codes.WhatsAppLimited, rateLimitPause
		message = "WhatsApp is rate limiting this account (" + strconv.Itoa(r.Code) + "); send more slowly"
		if r.Backoff > 0 {
			wait, message = call.Seconds(r.Backoff), "WhatsApp is rate limiting this account; wait for Retry-After"
		}
	}
	resp := call.JSON(code.Status, whatsAppErrorBody{FullErrorBody: req.ErrorBody(code, message), WhatsAppCode: r.Code, Until: until})
	resp.RetryAfter = wait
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

// CodeOf returns the code that errorTable specifies for err, or nil if the request should go to the next owner.
func CodeOf(err error) *codes.Code { return rowOf(err).code }

// OwnerMoved reports whether err means that the session has ended here, so that the request should go to the next owner.
func OwnerMoved(err error) bool { return rowOf(err).code == nil }
