package webhook

import (
	"log/slog"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A 410 disables an account's own webhook. At a webhook for all accounts, it may only mean that the receiver no longer knows one tenant.
// That account is held: its lanes pause, and use up no attempts. The hold is stored until the endpoint accepts one of the account's events,
// so that all nodes count it, and only once. Otherwise three former tenants would disable the webhook whenever they are retried.

const (
	// maxHoldsInARow is how many accounts must get a 410, without a success in between, for the endpoint itself to count as gone.
	maxHoldsInARow = 3
	// holdRetry is the pause between the calls for a held account. A change of the webhook ends it.
	holdRetry = 10 * time.Minute
)

// recordGone handles a 410.
func (w *worker) recordGone(h *hook) {
	if h.Cliente != 0 {
		w.disable(h)
		return
	}
	if w.lane.hook != h { // the response may be from a former URL, so the call is repeated
		return
	}

	c := w.lane.queue.hold.Cliente()
	w.lane.pauseEnd = time.Now().Add(holdRetry)
	w.lane.opened = time.Now() // as after a pause, old events get time for retries

	var inARow int
	var isAll bool
	err := w.callStore(func() (err error) {
		inARow, isAll, err = w.registry.store.HoldAccount(w.ctx, h.ID, c)
		return err
	})
	if err != nil {
		w.lane.pauseEnd = time.Time{}
		w.report(slog.LevelWarn, "holding an account's webhook events after 410 Gone failed; retrying", err)
		return
	}
	if inARow == 0 {
		return
	}

	w.setHeld(h, account.HeldAccounts{Accounts: w.held[h.ID].Accounts, InARow: true})
	if !isAll && inARow < maxHoldsInARow {
		w.unlocked(func() {
			w.log.Warn("holding an account's webhook events after 410 Gone", "webhook", h.ID, "cliente", c)
		})
	} else if w.disable(h) {
		w.release(h, 0) // the count restarts when the webhook is enabled
	}
}

// release ends the hold of an account, or of none for 0, and restarts the count of holds in a row.
func (w *worker) release(h *hook, c ownership.Cliente) {
	if err := w.callStore(func() error { return w.registry.store.ReleaseAccount(w.ctx, h.ID, c) }); err != nil {
		w.report(slog.LevelWarn, "saving webhook failure status failed", err) // the next success tries again
		return
	}

	others := slices.DeleteFunc(slices.Clone(w.held[h.ID].Accounts), func(held int64) bool { return held == int64(c) })
	w.setHeld(h, account.HeldAccounts{Accounts: others})
}

// setHeld makes all nodes read a webhook's holds again. Until then, this node uses held.
func (w *worker) setHeld(h *hook, held account.HeldAccounts) {
	if w.hooks.byID[h.ID] != nil {
		w.held[h.ID] = held
	}
	w.registry.invalidate(selectionOf(&h.Webhook))
}

// isHeld reports whether the lane's account is held at its webhook.
func (l *lane) isHeld() bool {
	return l.queue.dispatcher.held[l.webhook].Has(int64(l.queue.hold.Cliente()))
}

// disable disables a webhook whose endpoint responded with 410 Gone, and reports whether this call did so.
func (w *worker) disable(h *hook) (disabled bool) {
	w.unlocked(func() {
		_, err := w.registry.Change(w.ctx, h.ID, func(stored *account.Webhook) error {
			if disabled = stored.Enabled && stored.URL == h.URL; disabled {
				stored.Enabled = false
				stored.Reason = "the endpoint returned 410 Gone at " + time.Now().UTC().Format(time.RFC3339)
			}
			return nil
		})

		switch {
		case err != nil:
			disabled = false
			w.throttle.Log(w.log, slog.LevelWarn, "disabling webhook after 410 Gone failed; retrying", err, "webhook", h.ID)
		case disabled:
			w.log.Error("webhook disabled after 410 Gone; to resume delivery, PATCH it with a new url or \"enabled\":true",
				"webhook", h.ID, "cliente", h.Cliente)
		}
	})
	return disabled
}
