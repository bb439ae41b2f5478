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

// Calls are rejected for a caller of the API, or because the account's settings say so.

// replyTime bounds the text to somebody whose call was rejected.
const replyTime = time.Minute

// Reject rejects a call that rings. Errors are ErrNoCall, ErrNotReady, and those of the store and of the ownership.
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
	if err := cs.conn.SafeCall(func() error { return cs.reject(ctx, client, &c.Call) }); err != nil {
		return cs.conn.CheckError(err)
	}
	cs.endCall(cs.conn.Context(), &c.Call, payload.CallRejected, time.Now()) // if it isn't stored now, it is when WhatsApp ends the call
	return nil
}

// reject tells the caller that the account is busy. WhatsApp ends the call for all devices then, unless it comes from WhatsApp Web.
func (cs *Calls) reject(ctx context.Context, client *whatsmeow.Client, c *payload.Call) error {
	if err := cs.conn.Hold.Check(time.Now()); err != nil {
		return err
	}
	lid, pn := c.Caller()
	if lid.IsEmpty() {
		lid = pn
	}
	mark := func(rejected bool) { cs.recent.change(c.ID, func(c *incoming) { c.rejected = rejected }) }
	mark(true) // first: WhatsApp may say that the call is over before RejectCall returns
	err := client.RejectCall(ctx, lid, c.ID)
	if err != nil {
		mark(false)
	}
	return err
}

// autoReject rejects a call, and tells the caller why, if the account's settings say so.
func (cs *Calls) autoReject(link context.Context, client *whatsmeow.Client, c *payload.Call) {
	set := cs.conn.Settings()
	if !set.RejectCalls {
		return
	}
	if err := cs.reject(link, client, c); err != nil {
		cs.conn.Log.Warn("a call was not rejected", "err", err)
		return
	}
	cs.endCall(link, c, payload.CallRejected, time.Now())
	if set.RejectCallsText != "" && !c.Group {
		cs.conn.Node.Work.Go(func() { cs.Reply(c, set.RejectCallsText) })
	}
}

// Reply sends a text to a caller who was rejected, once an hour at most. The key holds at the next owner, too.
func (cs *Calls) Reply(c *payload.Call, text string) {
	ctx, cancel := context.WithTimeout(cs.conn.Context(), replyTime)
	defer cancel()
	hour := c.Began().Unix() / int64(time.Hour/time.Second)
	before, stands, err := cs.store.StoredSend(ctx, replyKey(c, hour-1))
	if err == nil && stands && (!before.Done || c.Began().Sub(before.Timestamp) < time.Hour) {
		return
	}
	// Calls that waited at WhatsApp come before the session is READY.
	for again := err == nil; again && cs.conn.WaitReady(ctx, true); again = errors.Is(err, account.ErrNotReady) {
		_, err = cs.sender.Send(ctx, account.Message{
			To: c.From, Text: text, Key: replyKey(c, hour), BodyHash: sha256.Sum256([]byte(text)), Patience: replyTime,
		})
	}
	if err != nil && !errors.Is(err, account.ErrKeyReused) { // the setting has changed within the hour
		cs.conn.Log.Warn("a caller who was rejected got no text", "err", err)
	}
}

// replyKey returns the key of the text that a caller gets in an hour. Keys stay when the caller is forgotten, so this one has a hash.
func replyKey(c *payload.Call, hour int64) string {
	lid, pn := c.Caller()
	if lid.IsEmpty() {
		lid = pn
	}
	return fmt.Sprintf("call %x %d", sha256.Sum256([]byte(lid.User)), hour)
}
