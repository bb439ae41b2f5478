package webhook

import (
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// skips reports whether the ordered lane passes over an event.
func (w *worker) skips(h *hook, e *account.Event) (bool, error) {
	if !h.wants(e) {
		return true, nil
	}
	if h.collects(e) { // its burst is checked when it leaves
		return false, nil
	}
	return w.isBotPaused(h, e)
}

// isBotPaused reports whether the webhook skips an incoming event because the bot is now paused in its chat. hook.wants covers the
// events that arrived during a pause, but a person may also have taken over while the event waited.
func (w *worker) isBotPaused(h *hook, e *account.Event) (paused bool, err error) {
	if !h.UnlessBotPaused {
		return false, nil
	}
	s := subjectOf(e)
	if s.FromMe == nil || *s.FromMe {
		return false, nil
	}

	err = w.withStoreSlot(func() error {
		ends, err := w.botPauses.PauseEnds(w.ctx, w.backlog.owner.hold.Cliente(), []address.Chat{s.addresses()})
		paused = err == nil && ends[0].After(time.Now())
		return err
	})
	return paused, err
}
