package usage

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// Meter counts what an account's owner writes, and lets the Tracker prune under the owner's fence.
type Meter struct {
	tracker     *Tracker
	cliente     ownership.Cliente
	saveCursors func()
	guard       *fence.Guard
	knowsPlan   bool // ApplyPlan was called; guarded by Tracker.mu
}

// Own returns the Meter of an account that this node has acquired. It must listen to the account's log. saveCursors schedules a write of
// the webhook cursors that are ahead of the stored ones, because the events in between would otherwise count as undelivered.
func (t *Tracker) Own(c ownership.Cliente, saveCursors func()) *Meter {
	return &Meter{tracker: t, cliente: c, saveCursors: saveCursors}
}

// Attach sets the guard of the ownership. Call it before the guard's first write.
func (m *Meter) Attach(guard *fence.Guard) {
	t := m.tracker
	m.guard, guard.OnWrite = guard, m.countValues
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entryOf(m.cliente)
	e.owner, e.current = m, false
	context.AfterFunc(guard.Hold.Context(), func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if e.owner == m {
			e.owner = nil
		}
	})
}

// CheckStorage returns account.ErrStorageFull if the account is full.
func (m *Meter) CheckStorage(ctx context.Context) error {
	return m.tracker.check(ctx, m.cliente, false)
}

// Publish counts the payload of a stored event. It implements eventlog.Listener.
func (m *Meter) Publish(e account.Event) {
	if !e.IsTransient() {
		m.tracker.Add(m.cliente, int64(len(e.Payload))+rowOverhead)
	}
}

// Advance implements eventlog.Listener.
func (*Meter) Advance(int64) {}

// countValues counts the binary values of a write, which are all the large ones besides payloads: messages as they were sent or received,
// plaintexts and file references.
func (m *Meter) countValues(args []any) {
	var n int
	for _, arg := range args {
		if value, ok := arg.([]byte); ok {
			n += len(value)
		}
	}
	m.tracker.Add(m.cliente, int64(n))
}
