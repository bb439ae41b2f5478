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
