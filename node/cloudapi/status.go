package cloudapi

import (
	"fmt"
	"net/http"
	"strconv"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
)

// statuses maps acks to status names. Other acks aren't reported: "sent" is reported at send time, and some clients
// reject unknown statuses.
var statuses = map[account.Ack]string{account.AckDevice: "delivered", account.AckRead: "read", account.AckError: "failed"}

type status struct {
	ID          string     `json:"id"`
	Status      string     `json:"status"`
	Timestamp   string     `json:"timestamp"`
	Recipient   string     `json:"recipient_id"` // "" if only the LID is known
	RecipientID string     `json:"recipient_user_id"`
	Data        string     `json:"biz_opaque_callback_data,omitempty"`
	Errors      []apiError `json:"errors,omitempty"`
}

// apiError describes a failure. Different clients read title, message or details, so all are set.
type apiError struct {
	Code    int    `json:"code"`
	Title   string `json:"title"`
	Message string `json:"message"`
	Data    struct {
		Details string `json:"details"`
	} `json:"error_data"`
}

func newErrors(code int, title, details string) []apiError {
	f := apiError{Code: code, Title: title, Message: title}
	f.Data.Details = details
	return []apiError{f}
}

// status returns the delivery status of an outgoing message.
func (e *event) status(stored *account.Event) status {
	s := status{
		ID: MessageID(e.ID), Status: "sent", Timestamp: unixTimestamp(stored),
		Recipient: e.address(ptr.Val(e.Phone), ptr.Val(e.LID)), RecipientID: UserID(ptr.Val(e.LID), ptr.Val(e.Phone)), Data: e.CallbackData,
	}
	if stored.Name == account.EventAck {
		s.Status = statuses[e.Ack]
	}
	if s.Status == "failed" {
		s.Errors = rejectionErrors(e.RejectCode, e.Until)
	}
	return s
}

// rejectionErrors returns the error for a code of WhatsApp's server; 0 means that no device of the recipient could be
// reached. until is the end of the limit on new chats that caused the rejection, if any.
func rejectionErrors(code int, until string) []apiError {
	details := fmt.Sprintf("WhatsApp rejected the message with code %d", code)
	if until != "" {
		return newErrors(131048, "Spam rate limit hit", details+". The account can't start new chats until "+until)
	}
	switch code {
	case 0:
		return newErrors(131026, "Message undeliverable", "The message reached no device")
	case account.RejectedReachout: // no limit is known, so the recipient must be blocking unknown senders
		return newErrors(131026, "Message undeliverable", details)
	case account.RejectedQuota:
		return newErrors(131048, "Spam rate limit hit", details)
	case http.StatusTooManyRequests, 420:
		return newErrors(130429, "Rate limit hit", details)
	}
	return newErrors(131000, "Something went wrong", details)
}

// unixTimestamp returns the time of an event as a string, because some clients reject a number.
func unixTimestamp(stored *account.Event) string { return strconv.FormatInt(stored.At.Unix(), 10) }
