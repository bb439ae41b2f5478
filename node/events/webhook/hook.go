package webhook

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/ownership"
)

// hook is an immutable copy of a webhook. A changed webhook gets a new hook.
type hook struct {
	account.Webhook
	slots          *laneSlots // shared by all webhooks with this URL
	since          time.Time  // when this node began to deliver to its URL
	activeVersion  int        // Dispatcher.version that activated it
	redriveVersion int        // Dispatcher.version that last redrove its dead letters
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

// hookIndex is an immutable index of all webhooks.
type hookIndex struct {
	global    []*hook // webhooks that receive the events of every account
	byAccount map[ownership.Cliente][]*hook
	byID      map[string]*hook
	slots     map[string]*laneSlots // by URL
}

// laneSlots limits the concurrent calls to a URL, by lane, so that a URL that hangs for many webhooks leaves capacity
// for the others.
type laneSlots [3]chan struct{}

// forAccount returns the webhooks for an account. Callers must not modify the slice.
func (h *hookIndex) forAccount(c ownership.Cliente) []*hook {
	own := h.byAccount[c]
	if len(own) == 0 {
		return h.global
	}
	return slices.Concat(own, h.global)
}

// version returns the latest Dispatcher.version that requires reading cursors or dead letters of the webhook.
func (h *hook) version() int { return max(h.activeVersion, h.redriveVersion) }

// newHookIndex builds the index. Webhooks that were already active keep their versions; newly active ones get the given
// version. maxCalls limits the concurrent calls to a URL.
func newHookIndex(webhooks []account.Webhook, before *hookIndex, version, maxCalls int) *hookIndex {
	next := &hookIndex{
		byAccount: make(map[ownership.Cliente][]*hook), byID: make(map[string]*hook, len(webhooks)), slots: make(map[string]*laneSlots),
	}
	for _, w := range webhooks {
		h := &hook{Webhook: w, activeVersion: version, redriveVersion: version, since: time.Now()}
		if old := before.byID[w.ID]; old != nil && old.active() {
			h.activeVersion = old.activeVersion
			if w.URL == old.URL {
				h.since = old.since
			}
			if w.RedrivenAt.Equal(old.RedrivenAt) {
				h.redriveVersion = old.redriveVersion
			}
		}
		if h.slots = next.slots[w.URL]; h.slots == nil {
			if h.slots = before.slots[w.URL]; h.slots == nil {
				h.slots = &laneSlots{make(chan struct{}, maxCalls), make(chan struct{}, max(maxCalls/8, 1)), make(chan struct{}, maxCalls)}
			}
			next.slots[w.URL] = h.slots
		}
		next.byID[w.ID] = h
		if w.Cliente == 0 {
			next.global = append(next.global, h)
		} else {
			c := ownership.Cliente(w.Cliente)
			next.byAccount[c] = append(next.byAccount[c], h)
		}
	}
	return next
}
