package send

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/tally"
	"session-manager/node/ownership"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
)

// outcomes maps errors to the labels under which sends are counted. The first match wins, so an error comes before the
// causes that it may wrap.
var outcomes = []struct {
	err   error
	label string
}{
	{nil, "sent"},
	{ownership.ErrUnknownOutcome, "unknown"}, {ownership.ErrFenced, "fenced"}, {ownership.ErrLeaseLost, "lease_lost"},
	{ownership.ErrReleased, "moved"}, {ownership.ErrHandedOver, "moved"}, {ownership.ErrDraining, "moved"}, {ownership.ErrNotOwner, "moved"},
	{account.ErrNotReady, "not_ready"}, {account.ErrStopped, "not_ready"}, {account.ErrDeleted, "not_ready"},
	{account.ErrInvalidRecipient, "invalid"}, {account.ErrInvalidMessage, "invalid"},
	{account.ErrFileTooLarge, "file"}, {account.ErrFileUnsupported, "file"}, {account.ErrNoFile, "file"}, {account.ErrFileGone, "file"},
	{account.ErrReceivedFile, "file"},
	{account.ErrFetchFailed, "fetch_failed"}, {account.ErrUploadFailed, "upload_failed"}, {account.ErrMediaBusy, "busy"},
	{account.ErrDeleteClosed, "invalid"}, {account.ErrMessageDeleted, "invalid"},
	{account.ErrEditClosed, "edit_closed"}, {account.ErrNotAdmin, "not_admin"}, {account.ErrNoRecipientDevice, "reached_nobody"},
	{account.ErrNotOnWhatsApp, "not_on_whatsapp"}, {account.ErrLIDUnknown, "not_on_whatsapp"},
	{account.ErrGroupUnknown, "group_unknown"}, {account.ErrNotInGroup, "not_in_group"}, {account.ErrAdminsOnly, "admins_only"},
	{account.ErrChannelUnknown, "invalid"}, {account.ErrPostUnknown, "invalid"}, {account.ErrReactionNotAllowed, "invalid"},
	{account.ErrNotChannelAdmin, "not_admin"},
	{account.ErrStoryPrivacy, "invalid"}, {account.ErrStoryNotFound, "invalid"}, {account.ErrStoryNoRecipients, "reached_nobody"},
	{account.ErrOptedOut, "opted_out"}, {account.ErrOutboxItemGone, "withdrawn"}, {account.ErrStorageFull, "storage_full"},
	{account.ErrAccountSuspended, "account_suspended"},
	{account.ErrNoResponse, "no_answer"}, {account.ErrKeyReused, "key_reused"},
	{account.ErrOverloaded, "overloaded"},
	{account.ErrStoreFailed, "store_failed"}, {account.ErrStoreUnavailable, "store_unavailable"}, {account.ErrBusy, "busy"},
	{account.ErrIndexing, "busy"}, {account.ErrBotPaused, "bot_paused"},
	{sendrules.ErrAwaitingCopy, "opted_out"}, {sendrules.ErrNoCopy, "opted_out"},
}

// Labels for errors that the outcomes table doesn't list.
const (
	outcomeRejected  = "refused"
	outcomeThrottled = "throttled"
	outcomePaced     = "paced"
	outcomeNewChat   = "new_chat_limit"
	outcomeFailed    = "failed"
)

// outcome returns the label under which a send is counted.
func outcome(err error) string {
	var rejection *account.RejectedError
	var throttled *account.ThrottledError
	var paced *account.PacedError
	switch {
	case errors.As(err, &rejection):
		return outcomeRejected
	case errors.As(err, &throttled):
		return outcomeThrottled
	case errors.As(err, &paced):
		return outcomePaced
	case errors.As(err, new(*account.NewChatError)), errors.As(err, new(*account.StoryLimitError)):
		return outcomeNewChat
	}
	for _, o := range outcomes {
		if errors.Is(err, o.err) {
			return o.label
		}
	}
	return outcomeFailed
}

// count records the result of a job in the metrics, for the node's health and for the overview.
func (p *pipeline) count(ctx context.Context, err error) {
	c := p.sender.conn
	label := outcome(err)
	c.Node.Metrics.Sends.WithLabelValues(label).Inc()

	if p.reflectsOnNode(ctx, label) {
		c.Node.Results.Record(tally.Sends, int64(c.Hold.Cliente()), err)
	}
	if counts := p.counts(label); counts != (account.MessageCounts{}) && c.Node.CountMessages != nil {
		c.Node.CountMessages(c.Hold.Cliente(), counts, err)
	}
}

// reflectsOnNode reports whether an outcome says something about the node, and not about a request, a recipient or a tenant's proxy.
func (p *pipeline) reflectsOnNode(ctx context.Context, label string) bool {
	switch label {
	case "sent", "no_answer":
		return p.sender.conn.Settings().Proxy == ""
	case "unknown": // any rejection of a retry is unknown too
		return p.sent.MaybeArrived && p.sender.conn.Settings().Proxy == ""
	case "store_failed", "store_unavailable":
		return ctx.Err() == nil // otherwise a slow URL may have used up the time
	}
	return false
}

// counts returns what a job with the given outcome adds to the overview.
func (p *pipeline) counts(label string) account.MessageCounts {
	switch label {
	case "sent":
		if p.earlier != Complete && !p.sent.Replayed {
			return account.MessageCounts{Sent: 1}
		}
	case "unknown", "fenced", "lease_lost", "moved", "overloaded", outcomePaced: // the router or the caller repeats the request
	case "bot_paused": // the caller has asked for this
	default:
		if !p.fromOutbox { // an item of the outbox is retried, and counts when it has failed for good
			return account.MessageCounts{Failed: 1}
		}
	}
	return account.MessageCounts{}
}

// recordAck queues a receipt with the server's verdict on a transmitted message. It does nothing, and returns false, if the
// outcome is unknown.
func (s *Sender) recordAck(res attemptResult, id types.MessageID, err error) bool {
	r := account.Receipt{MessageIDs: []string{id}, Ack: account.AckServer, At: res.sent.Timestamp, Group: res.to.Server == types.GroupServer}
	var rejection *account.RejectedError
	switch {
	case err == nil:
	case errors.As(err, &rejection):
		r.Ack, r.Code, r.Until, r.At = account.AckError, rejection.Code, rejection.Until, time.Now()
	case errors.Is(err, account.ErrNoRecipientDevice):
		r.Ack, r.At = account.AckError, time.Now()
	default:
		return false
	}
	s.store.RecordReceipt(addr.InReceipt(r, res.people, res.to, types.EmptyJID))
	return true
}

// OutcomeLabels returns every label under which a send can be counted.
func OutcomeLabels() []string {
	labels := []string{outcomeRejected, outcomeThrottled, outcomePaced, outcomeNewChat, outcomeFailed}
	for _, o := range outcomes {
		labels = append(labels, o.label)
	}
	return labels
}
