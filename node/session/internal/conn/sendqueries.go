package conn

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/account"
	"session-manager/node/sendlimit"
)

// Before whatsmeow encrypts a message, it queries the recipients' devices, and the keys of the new ones. It only logs a failed query for
// keys, and ignores errors inside a successful response. It then sends the message without those devices. After a temporary failure, the
// message is canceled instead, before anything is stored, so that a retry reaches everyone.

// queryWatch is the state of one call to WatchQueries.
type queryWatch struct {
	isPrivate bool
	cancel    context.CancelFunc
	failure   atomic.Pointer[error] // the first one
	tolerated atomic.Pointer[error] // a server error for a device that the message can do without
}

// WatchQueries returns a context for SendMessage that is canceled when a query for devices or keys fails temporarily. The caller holds the
// send lock, and must call end, which returns the query's untranslated error, or nil. That error matters only if the message was encrypted
// for no device. After a query, the store uses the context to get the send's slot back.
func (c *Conn) WatchQueries(ctx context.Context, to types.JID) (_ context.Context, end func() error) {
	ctx, cancel := context.WithCancel(sendlimit.WithAccount(ctx, c.Sends))
	w := &queryWatch{isPrivate: to.Server != types.GroupServer && to != types.StatusBroadcastJID, cancel: cancel}
	c.queryWatch.Store(w)

	return ctx, func() error {
		c.queryWatch.Store(nil)
		cancel()
		if err := cmp.Or(w.failure.Load(), w.tolerated.Load()); err != nil {
			return *err
		}
		return nil
	}
}

// fail cancels the message, unless the error is a permanent 4xx: a device that no longer exists must not block a chat.
func (w *queryWatch) fail(err error) {
	switch code := QueryErrorCode(err); {
	case code == 0 && !IsDisconnect(err):
		err = fmt.Errorf("%w: %w", account.ErrNoResponse, err)
	case code != 0 && code != CodeRateOverLimit && code < 500:
		return
	}

	w.failure.CompareAndSwap(nil, &err)
	w.cancel()
}

// inspectQueryResult looks for errors inside a successful response with devices or keys.
func (c *Conn) inspectQueryResult(n *waBinary.Node) {
	w := c.queryWatch.Load()
	if w == nil || n.Tag != "iq" {
		return
	}

	if usync, ok := n.GetOptionalChildByTag("usync"); ok && usync.Attrs["context"] == "message" {
		if err := nestedError(usync, "result", "devices", "error"); err != nil {
			w.fail(err)
		}
		w.inspectUsers(usync.GetChildByTag("list"), "devices", "error")
	} else if list, ok := n.GetOptionalChildByTag("list"); ok {
		w.inspectUsers(list, "error")
	}
}

// inspectUsers looks for an error at path in each entry of a list. A server error for a single device may last, so it cancels the message
// only for a phone in a private chat. Otherwise one member could block a whole group.
func (w *queryWatch) inspectUsers(list waBinary.Node, path ...string) {
	for _, user := range list.GetChildrenByTag("user") {
		isEssential := w.isPrivate && user.AttrGetter().OptionalJIDOrEmpty("jid").Device == 0
		switch err := nestedError(user, path...); {
		case err == nil:
		case isEssential || err.Code == CodeRateOverLimit:
			w.fail(err)
		case err.Code >= 500:
			w.tolerated.Store(new(error(err)))
		}
	}
}

// nestedError returns the error at a path below n, or nil.
func nestedError(n waBinary.Node, path ...string) *whatsmeow.IQError {
	child, ok := n.GetOptionalChildByTag(path...)
	if !ok {
		return nil
	}

	attrs := child.AttrGetter()
	return &whatsmeow.IQError{Code: attrs.OptionalInt("code"), Text: attrs.OptionalString("text"), ErrorNode: &child}
}

// keyQueryLog is a client's logger that reports a failed query for keys to the message in flight.
type keyQueryLog struct {
	waLog.Logger
	conn *Conn
}

// Warnf implements waLog.Logger.
func (l keyQueryLog) Warnf(format string, args ...any) {
	l.Logger.Warnf(format, args...)

	w := l.conn.queryWatch.Load()
	if w == nil || !strings.HasPrefix(format, "Failed to fetch prekeys for") {
		return
	}
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			w.fail(err)
		}
	}
}
