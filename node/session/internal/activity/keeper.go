// Package activity keeps an account linked. WhatsApp unlinks a device that never says that it is online, however much it sends, and all
// devices of a phone that stays offline. So a Keeper goes online once a day, and warns when the phone has been silent for too long.
//
// Each account has a fixed time of day, and is checked every hour at that minute. What the checks have done is part of the session's
// snapshot, so the next owner continues the schedule.
package activity

import (
	"context"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

const (
	day = 24 * time.Hour

	// onlineFor is how long an announcement lasts. It is short, because the phone shows no notifications meanwhile.
	onlineFor = 5 * time.Minute
	// urgentAfter is the idle time after which an account goes online at its login. It may have been started only for that.
	urgentAfter = 7 * day
	// settleTime lets a new connection receive what the phone has sent in its absence.
	settleTime = time.Minute

	// pingAfter is the silence after which the phone is pinged daily. A phone that is online but unused sends nothing by itself.
	pingAfter = 7 * day
	// pingWait is how long the phone has to respond.
	pingWait = 30 * time.Minute
	// warnAfter leaves the owner four days to connect the phone.
	warnAfter = account.MaxPhoneOffline - 4*day
)

// Connection is one connection of an account. A method that returns false has done nothing, and the next check calls it again.
type Connection interface {
	// Snapshot returns the session's state, and Record changes it.
	Snapshot() account.Snapshot
	Record(lifecycle.Event)
	// GoOnline shows the account as online until RestorePresence, or until the connection ends.
	GoOnline() bool
	RestorePresence()
	// PingPhone sends the phone a request that its owner doesn't see.
	PingPhone() bool
	// ReportPhone stores a session.phone event.
	ReportPhone(offline bool, seenAt time.Time) bool
}

// Keeper runs the checks of one connection. It uses no goroutine between them.
type Keeper struct {
	conn       Connection
	ctx        context.Context
	offset     time.Duration // the account's time of day, in UTC
	firstCheck time.Time     // only urgent work is done earlier, so that the accounts of a restarted node don't act together
	busy       chan struct{} // holds an element during a check

	mu    sync.Mutex  // guards timer
	timer *time.Timer // nil after Stop
}

// Start checks a connection until Stop is called. ctx is the connection's context.
func Start(ctx context.Context, c ownership.Cliente, conn Connection) *Keeper {
	const stride = 34_621 * time.Second // spreads consecutive IDs evenly over both the day and the hour
	const secondsPerDay = day / time.Second
	k := &Keeper{conn: conn, ctx: ctx, offset: time.Duration(c) % secondsPerDay * stride % day, busy: make(chan struct{}, 1)}
	k.firstCheck = k.nextTurn(time.Now().Add(settleTime), time.Hour)

	k.mu.Lock()
	defer k.mu.Unlock()
	k.timer = time.AfterFunc(time.Until(k.firstCheck), k.check)
	return k
}

// Wake checks the connection now, after a change of the session's state. It doesn't block.
func (k *Keeper) Wake() { k.schedule(0) }

// Stop cancels the next check. One that is running ends with the connection's context.
func (k *Keeper) Stop() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.timer.Stop()
	k.timer = nil
}

func (k *Keeper) schedule(delay time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.timer != nil {
		k.timer.Reset(delay)
	}
}

// nextTurn returns the account's first daily or hourly turn after t.
func (k *Keeper) nextTurn(t time.Time, period time.Duration) time.Time {
	return t.Add(-k.offset).Truncate(period).Add(period + k.offset)
}

func (k *Keeper) check() {
	k.busy <- struct{}{}
	defer func() { <-k.busy }()

	now := time.Now()
	k.schedule(k.nextTurn(now, time.Hour).Sub(now)) // before the snapshot is read, so that no Wake is lost

	if snapshot := k.conn.Snapshot(); snapshot.State == account.Ready && k.ctx.Err() == nil {
		k.announce(now, snapshot.Activity)
		k.watchPhone(now, snapshot.Activity)
	}
}

// announce goes online if that is due.
func (k *Keeper) announce(now time.Time, a account.Activity) {
	turn := k.nextTurn(a.IdleSince().Add(time.Hour), day) // a turn within an hour of the last announcement is skipped
	isDue := !now.Before(turn) && !now.Before(k.firstCheck)
	isUrgent := a.IsNew || now.Sub(a.IdleSince()) >= urgentAfter

	if (isDue || isUrgent) && k.conn.GoOnline() {
		k.conn.Record(lifecycle.Announced{})
		time.AfterFunc(onlineFor, k.conn.RestorePresence)
	}
}

// watchPhone pings a silent phone, and begins or ends the warning. A warning needs an unanswered ping, because the silence may be due to
// the account's own absence.
func (k *Keeper) watchPhone(now time.Time, a account.Activity) {
	silence := now.Sub(a.PhoneSilentSince())
	if a.PhoneOffline && silence < warnAfter {
		k.report(false, a)
	}
	if now.Before(k.firstCheck) {
		return
	}

	sincePing := now.Sub(a.PhonePingedAt)
	isUnanswered := a.PhonePingedAt.Sub(a.PhoneSilentSince()) >= pingAfter && sincePing >= pingWait
	if !a.PhoneOffline && silence >= warnAfter && isUnanswered {
		k.report(true, a)
	}

	if silence >= pingAfter && sincePing >= day && k.conn.PingPhone() {
		k.conn.Record(lifecycle.PhonePinged{})
	}
}

func (k *Keeper) report(offline bool, a account.Activity) {
	if k.conn.ReportPhone(offline, a.PhoneSeenAt) {
		k.conn.Record(lifecycle.PhoneReported{Offline: offline})
	}
}
