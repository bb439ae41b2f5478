package webhook

import (
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// awaitsBacklog reports whether a bot's event has to wait, because WhatsApp's offline queue may still have a person's answer to it.
func (q *AccountQueue) awaitsBacklog(h *hook, e *account.Event) bool {
	return h.UnlessBotPaused && mayNeedReply(e) && q.producer != nil && q.producer.IsCatchingUp()
}

// leftToBot returns the events of one delivery without those that the webhook leaves to a person. hook.wants covers the events that
// arrived during a pause. While an event waited, a person may also have taken over, or have answered so long ago that the pause has ended.
func (w *worker) leftToBot(h *hook, events ...account.Event) (left []account.Event, err error) {
	if !h.UnlessBotPaused || len(events) == 0 {
		return events, nil
	}
	var s subject
	w.unlocked(func() { s = subjectOf(&events[0]) })
	if s.FromMe == nil || *s.FromMe {
		return events, nil
	}

	c := w.lane.queue.hold.Cliente()
	chat := s.addresses()
	err = w.callStore(func() error {
		ends, err := w.botPauses.PauseEnds(w.ctx, c, []address.Chat{chat})
		switch {
		case err != nil, ends[0].After(time.Now()):
		case chat.IsGroup(), s.History, !mayNeedReply(&events[0]):
			left = events
		default:
			left, err = w.messages.Unanswered(w.ctx, c, chat, events)
		}
		return err
	})
	return left, err
}
