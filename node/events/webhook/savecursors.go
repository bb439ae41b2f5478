package webhook

// SaveCursors schedules a write of the cursors of the webhooks that have received all events. A webhook that skips an event doesn't store
// its cursor immediately, so the store would show that event as undelivered.
func (q *AccountQueue) SaveCursors() {
	q.dispatcher.mu.Lock()
	defer q.dispatcher.mu.Unlock()
	if q.skips > 0 && !q.closing && !q.done {
		q.saveIdleCursors()
	}
}

// maxSkips is how many unwanted events may pass before the cursors of idle webhooks are stored, so that the next owner has less of
// the log to read.
const maxSkips = 64

// saveIdleCursors schedules a write of the cursors of all webhooks that have no lane.
func (q *AccountQueue) saveIdleCursors() {
	q.skips = 0
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		if h.active() && h.activeVersion <= q.readVersion && q.logLane(h.ID) == nil {
			q.saveCursor(h.ID, q.last)
		}
	}
}
