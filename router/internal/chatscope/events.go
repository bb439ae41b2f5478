package chatscope

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/internal/sse"
)

const (
	// addressTTL is how long a stream uses the addresses of its chats before it reads them again.
	addressTTL = 2 * time.Second
	// maxSilence is how long a stream may be silent before a hidden event causes a keep-alive. The source sends none while it has
	// events, and its next one may take another sse.KeepAliveInterval.
	maxSilence = sse.KeepAliveInterval / 2
)

// events serves GET /events.
func (g *Guard) events(req *call.Request) call.Response {
	if slices.Contains(rest.ListArg(req, "types"), account.EventQR) {
		return g.reject(req, forbiddenError("can't receive "+account.EventQR))
	}

	resp := g.Next(req)
	if source, granted := resp.Stream, req.Grant.Chats; source != nil {
		resp.Stream = func(ctx context.Context, to io.Writer) error {
			return source(ctx, &eventFilter{to: to, lookUp: func(c ownership.Cliente) ([]string, error) { return g.Addresses(ctx, c, granted) }})
		}
	}
	return resp
}

// eventFilter copies an event stream without the events of other chats. It works on the text, because that is all that a node has of a
// stream that it relays.
type eventFilter struct {
	to     io.Writer
	lookUp func(c ownership.Cliente) (addresses []string, err error)

	partial   []byte    // the start of a block whose end hasn't arrived
	unsentID  string    // ID of the latest hidden event, if the client has no later one
	lastWrite time.Time // to the client

	addresses map[ownership.Cliente][]string // results of lookUp
	expires   time.Time                      // of addresses
}

var endOfBlock = []byte("\n\n")

// Write filters the next part of the stream. If it can't tell whether an event is visible, it fails, and the client resumes before it.
func (f *eventFilter) Write(b []byte) (int, error) {
	searched := max(0, len(f.partial)-1) // a large event arrives in many parts
	f.partial = append(f.partial, b...)
	if !bytes.Contains(f.partial[searched:], endOfBlock) {
		return len(b), nil
	}
	var out []byte
	for {
		block, rest, ok := bytes.Cut(f.partial, endOfBlock)
		if !ok {
			break
		}
		var err error
		if out, err = f.appendBlock(out, block); err != nil {
			return 0, err
		}
		f.partial = rest
	}
	f.partial = append([]byte(nil), f.partial...) // an idle stream keeps no buffer
	if out == nil && time.Since(f.lastWrite) >= maxSilence {
		out = f.appendKeepAlive(out)
	}
	if out == nil {
		return len(b), nil
	}
	f.lastWrite = time.Now()
	if _, err := f.to.Write(out); err != nil {
		return 0, err
	}
	return len(b), nil
}

// appendBlock appends what the client gets of a block.
func (f *eventFilter) appendBlock(out, block []byte) ([]byte, error) {
	id, data := fieldOf(block, "id: "), fieldOf(block, "data: ")
	switch {
	case data != nil:
		visible, err := f.isVisible(data)
		if !visible {
			if id != nil {
				f.unsentID = string(id)
			}
			return out, err
		}
	case id == nil:
		return f.appendKeepAlive(out), nil
	}
	if id != nil {
		f.unsentID = ""
	}
	return append(append(out, withoutKeyNames(block)...), endOfBlock...), nil
}

// appendKeepAlive appends a comment. It advances the client's position past hidden events, or that position would expire with them.
func (f *eventFilter) appendKeepAlive(out []byte) []byte {
	out = append(out, ":\n"...)
	if f.unsentID != "" {
		out, f.unsentID = append(out, "id: "+f.unsentID+"\n"...), ""
	}
	return append(out, '\n')
}

// fieldOf returns the rest of the line of a block that starts with prefix, or nil.
func fieldOf(block []byte, prefix string) []byte {
	for line := range bytes.SplitSeq(block, []byte("\n")) {
		if value, ok := bytes.CutPrefix(line, []byte(prefix)); ok {
			return value
		}
	}
	return nil
}

// envelope holds the fields of an event that determine its chat.
type envelope struct {
	Event   string            `json:"event"`
	Cliente ownership.Cliente `json:"cliente_id"`
	Payload struct {
		Chat  string `json:"chat"`
		Phone string `json:"phone"`
		LID   string `json:"lid"`
	} `json:"payload"`
}

// chat returns the known JIDs of an event's chat.
func (e *envelope) chat() []string {
	person := []string{e.Payload.Phone + address.PhoneSuffix, e.Payload.LID}
	// The person counts only if it is the chat: in a group or a status update, it is the sender. The event may be the first to pair the two
	// addresses.
	isDirect := e.Payload.Chat != "" && slices.Contains(person, e.Payload.Chat)
	if isDirect || e.Event == account.EventOptedOut || e.Event == account.EventOptedIn || e.Event == account.EventContactUpdate {
		return person
	}
	return []string{e.Payload.Chat}
}

// isVisible reports whether the key may see an event. That is false for an event that this release doesn't know.
func (f *eventFilter) isVisible(data []byte) (bool, error) {
	var e envelope
	switch {
	case json.Unmarshal(data, &e) != nil, !slices.Contains(account.EventNames, e.Event):
		return false, nil
	case e.Event == account.EventStatus, e.Event == account.EventRestriction:
		return true, nil
	}
	if now := time.Now(); !now.Before(f.expires) {
		f.addresses, f.expires = make(map[ownership.Cliente][]string), now.Add(addressTTL)
	}
	addresses, ok := f.addresses[e.Cliente]
	if !ok {
		var err error
		if addresses, err = f.lookUp(e.Cliente); err != nil {
			return false, err
		}
		f.addresses[e.Cliente] = addresses
	}
	return slices.ContainsFunc(e.chat(), func(jid string) bool { return slices.Contains(addresses, jid) }), nil
}
