package stories

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/libsignal/groups/state/record"
	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/libsignal/util/keyhelper"
	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// outgoing has what the carriers of a status and of its deletion share.
type outgoing struct {
	*Service
	client  *whatsmeow.Client
	content *waE2E.Message
	to      []types.JID
	nodes   *[]waBinary.Node // additional children of the stanza; may be nil

	rejection *account.RejectedError // WhatsApp's response, if that was a rejection
}

// connect sets the client to the session's current one.
func (o *outgoing) connect() (err error) {
	o.client, err = o.conn.CurrentClient()
	return o.conn.CheckError(err)
}

// transmission describes how an attempt ended.
type transmission struct {
	at             time.Time // of WhatsApp's acknowledgement
	addresses      []string  // the Signal addresses for which the message was encrypted
	maybeDelivered bool      // also set after an error that leaves the outcome unknown
}

// reached reports whether the message was encrypted for any device of a person.
func (r transmission) reached(lid types.JID) bool {
	prefix := lid.SignalAddressUser() + ":"
	return slices.ContainsFunc(r.addresses, func(address string) bool { return strings.HasPrefix(address, prefix) })
}

// transmit hands a message to whatsmeow once. Its errors are those of send.Sender.Send, and ErrStoryPrivacy. The caller holds the send
// lock.
func (o *outgoing) transmit(ctx context.Context, stored account.Send) (sent transmission, err error) {
	start := time.Now()
	deadline, ok := conn.AttemptDeadline(ctx)
	if !ok {
		return sent, account.ErrBusy
	}
	if err := o.conn.Hold.Check(start); err != nil {
		return sent, err
	}
	attempt, cancel := context.WithDeadline(o.conn.Context(), deadline) // a caller that gives up must not interrupt the attempt
	defer cancel()
	attempt, fail := context.WithCancelCause(attempt)
	defer fail(nil)
	attempt = o.cfg.Fence.OnFailure(attempt, fail)
	watched, endWatch := o.conn.WatchQueries(attempt, types.StatusBroadcastJID)
	err = o.conn.SafeCall(func() error {
		if err := replaceSenderKey(attempt, o.client); err != nil {
			return err
		}
		sending, finish := o.cfg.Ratchets.BeginSend(watched, stored, false)
		defer func() { sent.addresses, _ = finish() }()
		sending = conn.WithAudience(conn.SetMessageSecret(sending, o.client, o.content, stored.MessageID), o.to)
		response, err := o.client.SendMessage(sending, types.StatusBroadcastJID, o.content, whatsmeow.SendRequestExtra{
			ID: stored.MessageID, AdditionalNodes: o.nodes, Timeout: min(o.conn.Node.AckTimeout.Or(conn.AckTimeout), time.Until(deadline)),
		})
		sent.at = response.Timestamp
		return err
	})
	if failure := endWatch(); failure != nil && len(sent.addresses) == 0 {
		err = failure
	}

	switch cause := context.Cause(attempt); {
	case err == nil:
		sent.maybeDelivered = true
		return sent, nil
	case errors.Is(err, account.ErrStoryPrivacy): // the privacy has changed since denyList
		return sent, errOverridden
	case conn.MessageErrorCode(err) != 0:
		err = o.conn.TranslateError(err)
		o.rejection, _ = errors.AsType[*account.RejectedError](err)
		return sent, err
	case len(sent.addresses) > 0: // the ratchets are stored just before the frame is transmitted
		if errors.Is(err, whatsmeow.ErrMessageTimedOut) {
			o.conn.TryPost(conn.AckTimedOut(start))
		}
		sent.maybeDelivered = true
		return sent, conn.UnknownOutcome(o.conn.SendError(err))
	case errors.Is(cause, account.ErrStoreUnavailable) && o.conn.Context().Err() == nil:
		return sent, fmt.Errorf("%w: %w", cause, err)
	case cause == nil && !o.conn.SameConnection(o.client, start):
		return sent, o.conn.InterruptedError(err, false)
	case cause == nil && errors.Is(err, context.Canceled): // the store cancels a message that no device could read
		return sent, account.ErrNoRecipientDevice
	}
	return sent, o.conn.QueryError(err)
}

// Explain adds the expiry of a limit to WhatsApp's rejection of a status, which pauses the account's new chats as that of a message does.
func (o *outgoing) Explain(ctx context.Context, err error) error {
	if o.rejection != nil {
		err = o.cfg.Limits.Explain(ctx, err)
		o.cfg.Limits.HandleRejection(o.rejection)
	}
	return err
}

// replaceSenderKey generates the key for the next message to status@broadcast. whatsmeow would keep one key forever, with which anyone who
// ever got a status could decrypt all later ones. It sends the key with every message, so a new one costs nothing more.
func replaceSenderKey(ctx context.Context, client *whatsmeow.Client) error {
	signingKey, err := keyhelper.GenerateSenderSigningKey()
	if err != nil {
		return err
	}
	key := record.NewSenderKey(wastore.SignalProtobufSerializer.SenderKeyRecord, wastore.SignalProtobufSerializer.SenderKeyState)
	key.SetSenderKeyState(keyhelper.GenerateSenderKeyID(), 0, keyhelper.GenerateSenderKey(), signingKey)
	name := protocol.NewSenderKeyName(types.StatusBroadcastJID.String(), client.Store.GetLID().SignalAddress())
	return client.Store.StoreSenderKey(ctx, name, key)
}
