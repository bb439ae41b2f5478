package webhook

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
)

// hook is an immutable copy of a webhook. A changed webhook gets a new hook.
type hook struct {
	account.Webhook
	since          time.Time // when this node began to deliver to its URL
	activeVersion  int       // Dispatcher.version that activated it
	redriveVersion int       // Dispatcher.version that last redrove its dead letters
}

// active reports whether events are being delivered to the webhook.
func (h *hook) active() bool { return h.Enabled && !h.Paused }

// wants reports whether the webhook should receive the event. It parses the payload only if the settings depend on it.
func (h *hook) wants(e *account.Event) bool {
	if !h.Reads(e.Name) || h.ignores(e) {
		return false
	}
	switch h.Format {
	case account.FormatHub:
		_, ok := hubText(e)
		return ok
	case account.FormatCloud:
		return cloudapi.Wants(&h.Webhook, e)
	}
	return true
}

// ignores reports whether the event belongs to a chat that the webhook excludes.
func (h *hook) ignores(e *account.Event) bool {
	if len(h.Ignore) == 0 {
		return false
	}
	var payload struct {
		Chat string `json:"chat"`
	}
	if json.Unmarshal(e.Payload, &payload) != nil || payload.Chat == "" {
		return false
	}
	return slices.ContainsFunc(h.Ignore, func(suffix string) bool { return strings.HasSuffix(payload.Chat, suffix) })
}

// version returns the latest Dispatcher.version that requires reading cursors or dead letters of the webhook.
func (h *hook) version() int { return max(h.activeVersion, h.redriveVersion) }

// newHook returns the hook for a new or changed webhook. old is its previous hook, or nil. A webhook that was already active keeps its
// versions; a newly active one gets the given version.
func newHook(w account.Webhook, old *hook, version int) *hook {
	h := &hook{Webhook: w, activeVersion: version, redriveVersion: version, since: time.Now()}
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
	return reflect.DeepEqual(a, b)
}
