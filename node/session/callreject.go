package session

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

// RejectCall rejects a call that rings. Errors are ErrNoCall, ErrNotReady, and those of the store and of the ownership.
func (s *Session) RejectCall(ctx context.Context, id string) error {
	client, err := s.present()
	if err != nil {
		return s.checkError(err)
	}
	c, err := s.incomingCall(ctx, id)
	if err != nil {
		return err
	}
	if !c.mayRing() {
		return account.ErrNoCall
	}
	if err := s.onBehalf(func() error { return s.reject(ctx, client, &c.Call) }); err != nil {
		return s.checkError(err)
	}
	s.endCall(s.ctx, &c.Call, payload.CallRejected, time.Now()) // if it isn't stored now, it is when WhatsApp ends the call
	return nil
}

// reject tells the caller that the account is busy. WhatsApp ends the call for all devices then, unless it comes from WhatsApp Web.
func (s *Session) reject(ctx context.Context, client *whatsmeow.Client, c *payload.Call) error {
	if err := s.hold.Check(time.Now()); err != nil {
		return err
	}
	lid, pn := c.Caller()
	if lid.IsEmpty() {
		lid = pn
	}
	mark := func(rejected bool) { s.calls.change(c.ID, func(c *incoming) { c.rejected = rejected }) }
	mark(true) // first: WhatsApp may say that the call is over before RejectCall returns
	err := client.RejectCall(ctx, lid, c.ID)
	if err != nil {
		mark(false)
	}
	return err
}

// screen rejects a call, and tells the caller why, if the account's settings say so.
func (s *Session) screen(link context.Context, client *whatsmeow.Client, c *payload.Call) {
	set := s.stores.Settings.Settings()
	if !set.RejectCalls {
		return
	}
	if err := s.reject(link, client, c); err != nil {
		s.log.Warn("a call was not rejected", "err", err)
		return
	}
	s.endCall(link, c, payload.CallRejected, time.Now())
	if set.RejectCallsText != "" && !c.Group {
		s.engine.work.Go(func() { s.reply(c, set.RejectCallsText) })
	}
}

// reply sends a text to a caller who was rejected, once an hour at most. The key holds at the next owner, too.
func (s *Session) reply(c *payload.Call, text string) {
	ctx, cancel := context.WithTimeout(s.ctx, replyTime)
	defer cancel()
	hour := c.Began().Unix() / int64(time.Hour/time.Second)
	before, stands, err := s.stores.Calls.StoredSend(ctx, replyKey(c, hour-1))
	if err == nil && stands && (!before.Done || c.Began().Sub(before.Timestamp) < time.Hour) {
		return
	}
	// Calls that waited at WhatsApp come before the session is READY.
	for again := err == nil; again && s.waitReady(ctx, true); again = errors.Is(err, account.ErrNotReady) {
		_, err = s.Send(ctx, account.Message{
			To: c.From, Text: text, Key: replyKey(c, hour), BodyHash: sha256.Sum256([]byte(text)), Patience: replyTime,
		})
	}
	if err != nil && !errors.Is(err, account.ErrKeyReused) { // the setting has changed within the hour
		s.log.Warn("a caller who was rejected got no text", "err", err)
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
