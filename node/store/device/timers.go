package device

import (
	"context"
	_ "embed"
	"encoding/json"
	"sync"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
)

// Each send needs the disappearing-message timer of its chat, so an account's timers are read with its device and
// cached.

//go:embed statements/fenced/put_timer.sql
var putTimerSQL string

// Timers stores and caches the disappearing-message timers of one account's chats.
type Timers struct {
	guard *fence.Guard
	marks *erased.Marks

	mu     sync.Mutex                   // guards timers
	timers map[string]account.ChatTimer // by chat
}

// NewTimers returns the timers of guard's account. The cache is empty until the device is loaded.
func NewTimers(guard *fence.Guard, marks *erased.Marks) *Timers {
	return &Timers{guard: guard, marks: marks}
}

// evict removes the timer of a chat from the cache, after its row was deleted.
func (ts *Timers) evict(chat string) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	delete(ts.timers, chat)
}

// clear empties the cache, after all rows of the account were deleted.
func (ts *Timers) clear() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.timers = nil
}

// MaxTimers is the maximum number of timers cached per account, some 100 bytes each. The most recently set ones are
// kept.
const MaxTimers = 2000

// Timer returns the timer of a chat, given all of the chat's addresses. If several addresses have one, the latest wins.
// It returns the zero Timer if none is known.
func (ts *Timers) Timer(chat ...string) (latest account.ChatTimer) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, address := range chat {
		if t := ts.timers[address]; t.SetAt.After(latest.SetAt) {
			latest = t
		}
	}
	return latest
}

// PutTimer stores the timer of a chat, unless a later one is stored. It fails with ErrValueRejected or
// ErrStoreUnavailable.
func (ts *Timers) PutTimer(ctx context.Context, chat string, t account.ChatTimer) error {
	if err := ts.putRow(ctx, chat, t); err != nil {
		return err
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if t.SetAt.Before(ts.timers[chat].SetAt) {
		return nil
	}
	if ts.timers == nil {
		ts.timers = make(map[string]account.ChatTimer)
	}
	ts.timers[chat] = t
	if len(ts.timers) > MaxTimers {
		oldest, since := chat, t.SetAt
		for address, other := range ts.timers {
			if other.SetAt.Before(since) {
				oldest, since = address, other.SetAt
			}
		}
		delete(ts.timers, oldest)
	}
	return nil
}

// putRow stores a timer, unless that would bring back the number of an erased person. Such a timer is only cached.
func (ts *Timers) putRow(ctx context.Context, chat string, t account.ChatTimer) error {
	defer ts.marks.BeginWrite()()
	if address.IsPhone(chat) {
		if absent, err := ts.marks.Absent(ctx, chat); err != nil || absent[chat].After(t.SetAt) {
			return err
		}
	}

	_, err := ts.guard.ExecChecked(ctx, putTimerSQL, chat, int64(t.Seconds), database.Micros(t.SetAt))
	return err
}

// restore fills the cache from the JSON that was read with the device.
func (ts *Timers) restore(data []byte) error {
	var rows [][3]any
	if len(data) > 0 {
		if err := json.Unmarshal(data, &rows); err != nil {
			return err
		}
	}
	var timers map[string]account.ChatTimer
	if len(rows) > 0 {
		timers = make(map[string]account.ChatTimer, len(rows))
	}
	for _, row := range rows {
		chat, _ := row[0].(string)
		seconds, _ := row[1].(float64)
		at, _ := row[2].(float64) // exact up to the year 2255
		timers[chat] = account.ChatTimer{Seconds: uint32(seconds), SetAt: database.FromMicros(int64(at))}
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.timers = timers
	return nil
}
