package webhook

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"reflect"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// hook is an immutable copy of a webhook. A changed webhook gets a new hook.
type hook struct {
	account.Webhook
	ignored        ignoreList
	since          time.Time // when this node began to deliver to its URL
	activeVersion  int       // Dispatcher.version that activated it
	redriveVersion int       // Dispatcher.version that last redrove its dead letters
}

// active reports whether events are being delivered to the webhook.
func (h *hook) active() bool { return h.Enabled && !h.Paused && !h.Suspended }

// wants reports whether the webhook should receive the event. It parses the payload only if the settings depend on it.
func (h *hook) wants(e *account.Event) bool {
	return h.Reads(e.Name) && !h.ignores(e) && h.target().wants(h, e)
}

// subject holds the fields of a payload that decide whether and how a webhook gets the event.
type subject struct {
	Chat           string    `json:"chat"`
	From           string    `json:"from"`
	FromMe         *bool     `json:"from_me"`
	LID            string    `json:"lid"`
	Media          *struct{} `json:"media"`
	History        bool      `json:"history"`
	FullHistory    bool      `json:"full_history"`
	Missed         bool      `json:"missed"`
	BotPausedUntil string    `json:"bot_paused_until"`
}

func subjectOf(e *account.Event) (s subject) {
	_ = json.Unmarshal(e.Payload, &s) // other events may use these names for other types
	return s
}

func (s *subject) addresses() address.Chat { return address.InEvent(s.Chat, "", s.LID) }

// chatHash returns the value for account.Delivery.Chat, which is 0 if s is nil.
func (s *subject) chatHash() int64 {
	if s == nil {
		return 0
	}
	sum := sha256.Sum256([]byte(s.addresses().IndexKey()))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

func (s *subject) author() address.Person { return address.PersonAt(s.From, s.LID) }

// exclusion returns the setting that excludes an event that the webhook subscribes to, or "".
func (h *hook) exclusion(e *account.Event) string {
	if h.Groups != "" && isUnaddressed(e) {
		return "groups"
	}
	if len(h.Ignore) == 0 && !h.UnlessBotPaused && !bytes.Contains(e.Payload, []byte(`"history":`)) {
		return ""
	}

	switch s := subjectOf(e); {
	case h.UnlessBotPaused && s.BotPausedUntil != "":
		return "unless_bot_paused"
	case s.History && h.skipsImported(e, &s):
		return "history"
	case s.Chat != "" && h.ignored.has(s.addresses()):
		return "ignore"
	}
	return ""
}

func (h *hook) ignores(e *account.Event) bool { return h.exclusion(e) != "" }

// skipsImported reports whether the webhook skips an event from the phone's history. Live events would wait behind a full import, a bot
// would answer old messages, and Chatwoot dates messages by their arrival, which is close enough only for missed ones.
func (h *hook) skipsImported(e *account.Event, s *subject) bool {
	if h.History != nil {
		return !*h.History
	}

	return s.FullHistory || h.asksBot(e) || h.Format == account.FormatChatwoot && !s.Missed
}

// asksBot reports whether the receiver is a bot that may answer the event. That takes seconds, so only the event's chat waits for it.
func (h *hook) asksBot(e *account.Event) bool { return h.Burst.IsSet() && mayNeedReply(e) }

func mayNeedReply(e *account.Event) bool {
	return e.Name == account.EventMessage || e.Name == account.EventEdited || e.Name == account.EventReaction
}

// collects reports whether the webhook gets events like this one in bursts.
func (h *hook) collects(e *account.Event) bool {
	return h.Burst.IsSet() && e.Name == account.EventMessage
}

// version returns the latest Dispatcher.version that requires reading cursors or dead letters of the webhook.
func (h *hook) version() int { return max(h.activeVersion, h.redriveVersion) }

// newHook returns the hook for a new or changed webhook. old is its previous hook, or nil. A webhook that was already active keeps its
// versions; a newly active one gets the given version.
func newHook(w account.Webhook, old *hook, version int) *hook {
	h := &hook{Webhook: w, ignored: parseIgnoreList(w.Ignore), activeVersion: version, redriveVersion: version, since: time.Now()}
	if old != nil && old.active() {
		h.activeVersion = old.activeVersion
		if w.URL == old.URL {
			h.since = old.since
		}
		if w.RedrivenAt.Equal(old.RedrivenAt) {
			h.redriveVersion = old.redriveVersion
		}
	}
	return h
}

// sameConfig reports whether two versions of a webhook differ at most in their failure status.
func sameConfig(a, b account.Webhook) bool {
	a.FailingSince, a.LastError = b.FailingSince, b.LastError
	a.Held = b.Held
	return reflect.DeepEqual(a, b)
}
