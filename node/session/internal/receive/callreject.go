package receive

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// A call is rejected through the API, or automatically if the account's settings say so.

// replyTimeout bounds the sending of the reply to a rejected caller, or to an opt-out.
const replyTimeout = time.Minute

// Reject rejects a ringing call. It fails with ErrNoCall, ErrNotReady, or a store or ownership error.
func (cs *Calls) Reject(ctx context.Context, id string) error {
	client, err := cs.conn.CurrentClient()
	if err != nil {
		return cs.conn.CheckError(err)
	}
	c, err := cs.incomingCall(ctx, id)
	if err != nil {
		return err
	}
	if !c.mayRing() {
		return account.ErrNoCall
	}
	if err := cs.conn.SafeCall(func() error { return cs.reject(ctx, client, &c.Call, payload.CallRejected) }); err != nil {
		return cs.conn.CheckError(err)
	}
	// If this fails, the event is stored when WhatsApp ends the call.
	cs.endCall(cs.conn.Context(), &c.Call, payload.CallRejected, time.Now())
	return nil
}

// reject tells the caller that the account is busy. WhatsApp then ends the call on all devices, unless it comes from
// WhatsApp Web.
func (cs *Calls) reject(ctx context.Context, client *whatsmeow.Client, c *payload.Call, how payload.CallEnd) error {
	if err := cs.conn.Hold.Check(time.Now()); err != nil {
		return err
	}
	lid, pn := c.Caller()
	if lid.IsEmpty() {
		lid = pn
	}
	mark := func(how payload.CallEnd) { cs.recent.update(c.ID, func(c *callState) { c.rejection = how }) }
	mark(how) // mark first: WhatsApp may report the end of the call before RejectCall returns
	err := client.RejectCall(ctx, lid, c.ID)
	if err != nil {
		mark("")
	}
	return err
}

// autoReject rejects a call and replies to the caller, if the account's settings say so.
func (cs *Calls) autoReject(connCtx context.Context, client *whatsmeow.Client, c *payload.Call) {
	settings := cs.conn.Settings()
	if !settings.RejectCalls {
		return
	}
	if err := cs.reject(connCtx, client, c, payload.CallAutoRejected); err != nil {
		cs.conn.Log.Warn("rejecting a call failed", "err", err)
		return
	}
	cs.endCall(connCtx, c, payload.CallAutoRejected, time.Now())
	if settings.RejectCallsText != "" && !c.Group && !settings.Plan.Suspended {
		cs.conn.Node.Work.Go(func() { cs.Reply(c, settings.RejectCallsText) })
	}
}

// Reply sends a text to a rejected caller, at most once an hour. The idempotency key enforces that across owners.
func (cs *Calls) Reply(c *payload.Call, text string) {
	ctx, cancel := context.WithTimeout(cs.conn.Context(), replyTimeout)
	defer cancel()
	hour := c.StartTime().Unix() / int64(time.Hour/time.Second)
	previous, found, err := cs.store.StoredSend(ctx, replyKey(c, hour-1))
	if err == nil && found && (!previous.Acked || c.StartTime().Sub(previous.Timestamp) < time.Hour) {
		return
	}
	// Calls from the offline queue arrive before the session is READY.
	for retry := err == nil; retry && cs.conn.WaitReady(ctx, true); retry = errors.Is(err, account.ErrNotReady) {
		_, err = cs.sender.Send(ctx, account.Message{
			To: c.From, Text: text, Key: replyKey(c, hour), BodyHash: sha256.Sum256([]byte(text)), MaxPaceWait: replyTimeout,
			Annotations: account.Annotations{Origin: account.OriginAutomatic},
		})
	}
	// ErrKeyReused means that the text was changed within the hour.
	if err != nil && !errors.Is(err, account.ErrKeyReused) && !errors.Is(err, account.ErrOptedOut) {
		cs.conn.Log.Warn("replying to a rejected caller failed", "err", err)
	}
}

// replyKey returns the idempotency key of the reply to a caller in a given hour. It hashes the caller's address,
// because keys outlive the deletion of a person's data.
func replyKey(c *payload.Call, hour int64) string {
	lid, pn := c.Caller()
	if lid.IsEmpty() {
		lid = pn
	}
	return fmt.Sprintf("%s%x %d", account.CallReplyKeyPrefix, sha256.Sum256([]byte(lid.User)), hour)
}
