package webhook

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
)

// The ordered lane collects messages into bursts, and hands each burst to the deferred lane when it closes.
//
// A burst is stored as a marked dead letter, in the commit that moves the cursor past its latest message. So each message is either ahead
// of the cursor or in exactly one stored burst. The account's next owner treats all stored bursts as closed.

// maxBurstMessages limits the messages of a burst.
const maxBurstMessages = 50

// openBurst is a burst that later messages may join. Dispatcher.mu guards it.
type openBurst struct {
	account.DeadLetter
	sender         subject   // of the first message
	messages, size int       // size is in bytes
	first, last    time.Time // when those messages were written
	deadline       time.Time // max_seconds after the first message was stored
	closes         time.Time
}

// collect adds a message to its sender's burst, and reports whether the worker may continue.
func (w *worker) collect(h *hook, e *account.Event) bool {
	s := subjectOf(e)
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.backlog
	if b.owner.closing || b.owner.done {
		return false
	}

	at := slices.IndexFunc(b.open, func(o *openBurst) bool { return o.sender.isSameSender(&s) })
	if at >= 0 && !b.open[at].accepts(e, h.Burst) {
		b.closeBurst(at)
		at = -1
	}

	stored := earlier(e.StoredAt, time.Now()) // an event from the log has the database's time
	if at < 0 {
		if b.owner.untriedBursts(h.ID) >= maxDeferred || w.unsaved.isFull() { // the message waits in the log
			b.due = time.Now().Add(storeRetry)
			return false
		}
		if len(b.open) >= maxDeferred {
			b.closeBurst(0)
		}
		at = len(b.open)
		b.open = append(b.open, &openBurst{
			DeadLetter: account.DeadLetter{
				Webhook: h.ID, Cliente: int64(b.owner.hold.Cliente()), Sequence: e.Sequence, Marked: true, ChatHash: s.chatHash(),
			},
			sender: s, first: e.At, deadline: stored.Add(seconds(h.Burst.MaxSeconds)),
		})
	}

	o := b.open[at]
	o.add(e)
	o.closes = earlier(stored.Add(seconds(h.Burst.QuietSeconds)), o.deadline)
	b.owner.saveDeadLetter(deadLetter{DeadLetter: o.DeadLetter})
	b.advanceCursor(e.Sequence)
	if o.messages == maxBurstMessages {
		b.closeBurst(at)
	}
	return true
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

// isSameSender reports whether two messages come from the same person in the same chat. The earlier one may lack an address.
func (s *subject) isSameSender(other *subject) bool {
	samePerson := s.From == other.From || s.LID != "" && s.LID == other.LID
	return samePerson && s.IsGroup == other.IsGroup && (!s.IsGroup || s.Chat == other.Chat)
}

// chatHash identifies the chat. A person is identified by their LID, because the number may be hidden at first.
func (s *subject) chatHash() int64 {
	chat := s.Chat
	if !s.IsGroup {
		chat = cmp.Or(s.LID, chat)
	}
	sum := sha256.Sum256([]byte(chat))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

// accepts reports whether a message belongs to the burst. Messages that waited while the account was offline are all stored at once, so
// the times at which they were written decide.
func (o *openBurst) accepts(e *account.Event, limits account.Burst) bool {
	isInTime := e.At.Sub(o.last) <= seconds(limits.QuietSeconds) && e.At.Sub(o.first) <= seconds(limits.MaxSeconds)
	return isInTime && o.size+eventSize(e) <= maxBatchBytes
}

// add adds a message. The burst's ID is derived from the IDs of its messages.
func (o *openBurst) add(e *account.Event) {
	sum := sha256.Sum256([]byte(o.EventID + e.ID))
	o.EventID = "evt_" + strings.ToLower(base32.HexEncoding.EncodeToString(sum[:])[:26]) // as long as other IDs
	o.Members = o.Members.With(e.Sequence)
	o.messages++
	o.size += eventSize(e)
	o.last = e.At
}

// closeBursts closes the bursts whose time has come. The ordered lane must have passed all events that were stored before that time.
func (b *backlog) closeBursts(now time.Time) {
	for i := 0; i < len(b.open); {
		if b.open[i].closes.After(now) {
			i++
		} else {
			b.closeBurst(i)
		}
	}
}

// closeBurst hands an open burst to the deferred lane.
func (b *backlog) closeBurst(i int) {
	letter := b.open[i].DeadLetter
	b.open = slices.Delete(b.open, i, i+1)
	if q := b.owner; b.hook != nil && !q.closing && !q.done { // otherwise the burst is read from the store later
		now := time.Now()
		q.backlogFor(b.hook, deferred, 0).add(&deferredEvent{DeadLetter: letter, added: now, due: now})
	}
}

// nextClose returns when the next burst closes. There must be an open one.
func (b *backlog) nextClose() time.Time {
	return slices.MinFunc(b.open, func(x, y *openBurst) int { return x.closes.Compare(y.closes) }).closes
}

// isCollecting reports whether a stored dead letter is a burst that is still open.
func (q *AccountQueue) isCollecting(l *account.DeadLetter) bool {
	b := q.backlogs[laneKey{l.Webhook, ordered}]
	return b != nil && slices.ContainsFunc(b.open, func(o *openBurst) bool { return o.Sequence == l.Sequence })
}

// untriedBursts counts the closed bursts that the receiver hasn't seen. Those that it has rejected don't hold up later messages, because
// only a later one can show soon that it works again.
func (q *AccountQueue) untriedBursts(webhook string) (n int) {
	if b := q.backlogs[laneKey{webhook, deferred}]; b != nil {
		for _, ev := range b.retries {
			if ev.IsBurst() && ev.Attempts == 0 {
				n++
			}
		}
	}
	return n
}
