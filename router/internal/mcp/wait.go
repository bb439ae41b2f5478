package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/sse"
)

const (
	// maxWaitSeconds stays below the timeouts of common clients and proxies, which start at 30 s.
	maxWaitSeconds = 20
	// maxWaitMessages is the most messages in one result. The next call returns the rest.
	maxWaitMessages = 20
	// burstWait is how long the stream is read after the first incoming message, so that a backlog arrives in one result.
	burstWait = 50 * time.Millisecond
	// openTimeout limits one attempt to open the stream. An attempt can't be interrupted, so this also limits how long it delays a shutdown.
	openTimeout = 2 * time.Second
	// reopenDelay is the pause before the stream is opened again, for example at the account's next owner.
	reopenDelay = 100 * time.Millisecond
)

// cursor is a position in an account's event log. It names the account, because the same position in another log would skip messages.
type cursor struct {
	account ownership.Cliente
	eventID string // as in Last-Event-ID
}

func (c cursor) String() string { return c.account.String() + ":" + c.eventID }

// endOfLog returns the cursor after the account's latest event.
func (c *toolCall) endOfLog(ctx context.Context) (cursor, error) {
	last, err := c.LastSequence(ctx, c.account)
	if err != nil {
		return cursor{}, temporary(codes.StoreUnavailable)
	}
	return cursor{c.account, strconv.FormatInt(last, 10)}, nil
}

// startOfWait returns the cursor that the call has passed, or else the end of the log.
func (c *toolCall) startOfWait(ctx context.Context) (cursor, error) {
	given := c.args["cursor"]
	if given == "" {
		return c.endOfLog(ctx)
	}
	id, ok := strings.CutPrefix(given, c.account.String()+":")
	if _, _, err := sse.ParseID(id); !ok || err != nil {
		return cursor{}, invalid("cursor must be a wait_cursor that read_chat or wait_for_message returned for this account")
	}
	return cursor{c.account, id}, nil
}

func (c *toolCall) waitForMessage(ctx context.Context) (any, error) {
	if err := c.checkTarget(); err != nil {
		return nil, err
	}
	var found collector
	var err error
	if found.at, err = c.startOfWait(ctx); err != nil {
		return nil, err
	}
	if chat := c.args["chat"]; chat != "" {
		if found.chat, err = c.Chat(chat); err != nil {
			return nil, failureOf(c.req.Reject(codes.InvalidRecipient, err.Error()))
		}
	}
	holder := c.req.CallerHolder()
	if !c.waits.TryAcquire(holder, 1) {
		return nil, temporary(codes.ServerBusy)
	}
	defer c.waits.Release(holder, 1)
	if err := c.follow(ctx, &found); err != nil {
		return nil, err
	}
	// The stream doesn't notice that its key was revoked, but every nested request does.
	if _, err := c.run(call.Nested{Route: "GET /key"}); hasCode(err, codes.Unauthorized) {
		return nil, err
	}
	if err := c.refresh(found.messages); err != nil {
		return nil, err
	}
	return messageList{Notice: notice, Messages: c.views(found.messages, maxText), WaitCursor: found.at.String()}, nil
}

// checkTarget fails for an account that doesn't exist, which opening a stream would create. It also fails for a chat that the key can't
// read, in which the model would wait forever.
func (c *toolCall) checkTarget() error {
	if chat := c.args["chat"]; chat != "" {
		return c.get("GET /chats/{chat}/messages", new(struct{}), "chat", chat, "limit", "1")
	}
	return c.get("GET /session", new(struct{}))
}

// follow reads the account's events until a message arrives, the call's time is up, or the node shuts down. It follows the account to its
// next owner. A temporary error is returned only if the stream never opened.
func (c *toolCall) follow(ctx context.Context, found *collector) error {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(c.args.integer("timeout_seconds", maxWaitSeconds))*time.Second)
	defer cancel()
	defer context.AfterFunc(c.Stopping, cancel)()
	timer := time.AfterFunc(time.Hour, cancel)
	defer timer.Stop()
	found.onIncoming = func() { timer.Reset(burstWait) }
	for opened := false; ; {
		resp, err := c.run(call.Nested{Route: "GET /events", Timeout: openTimeout,
			Args: argsOf("types", account.EventMessage+","+account.EventSent, call.LastEvent, found.at.eventID)})
		switch {
		case err == nil:
			opened, found.partial = true, nil
			_ = resp.Stream(ctx, found) // fails only with errFull
			if found.isFull() {
				return nil
			}
		case resp.Status != http.StatusServiceUnavailable:
			return err
		}
		select {
		case <-time.After(reopenDelay):
		case <-ctx.Done():
		}
		if ctx.Err() != nil && (opened || c.Stopping.Err() != nil) {
			return nil
		} else if ctx.Err() != nil {
			return err
		}
	}
}

// refresh replaces messages by their current state, because they may have been edited or deleted since their events.
func (c *toolCall) refresh(messages []storedMessage) error {
	for i := range messages {
		m := &messages[i]
		current, err := c.message(m.ID, m.Chat)
		switch {
		case hasCode(err, codes.MessageNotFound), hasCode(err, codes.InvalidRecipient): // the event is all that there is
		case err != nil:
			return err
		case current.From == m.From && current.Timestamp.Equal(m.Timestamp) && current.Type == m.Type: // senders can reuse an ID
			*m = current
		}
	}
	return nil
}

var errFull = errors.New("the result is full")

// collector reads a stream of server-sent events, and keeps its messages.
type collector struct {
	chat       address.Chat // JIDs of the only chat to keep; nil keeps all
	onIncoming func()       // called at the first incoming message

	at          cursor // after the last event that was read completely
	messages    []storedMessage
	hasIncoming bool
	partial     []byte // the start of the next event
}

func (c *collector) isFull() bool { return len(c.messages) == maxWaitMessages }

// Write implements io.Writer. It returns errFull, and leaves the cursor there, once it has enough messages.
func (c *collector) Write(b []byte) (int, error) {
	c.partial = append(c.partial, b...)
	for !c.isFull() {
		frame, rest, ok := bytes.Cut(c.partial, []byte("\n\n"))
		if !ok {
			return len(b), nil
		}
		c.partial = rest
		for line := range bytes.SplitSeq(frame, []byte("\n")) {
			if id, ok := bytes.CutPrefix(line, []byte("id: ")); ok {
				c.at.eventID = string(id)
			} else if data, ok := bytes.CutPrefix(line, []byte("data: ")); ok {
				c.add(data)
			}
		}
	}
	return 0, errFull
}

// add keeps the message of an event, unless it is in another chat or was imported from the phone's history.
func (c *collector) add(data []byte) {
	var event struct{ Payload storedMessage }
	m := &event.Payload
	if json.Unmarshal(data, &event) != nil || m.History || c.chat != nil && !m.isIn(c.chat) {
		return
	}
	c.messages = append(c.messages, *m)
	if !m.FromMe && !c.hasIncoming {
		c.hasIncoming = true
		c.onIncoming()
	}
}

func (m *storedMessage) isIn(chat address.Chat) bool {
	return chat.Is(address.InEvent(m.Chat, m.Phone, m.LID))
}
