package lifecycle

import (
	"cmp"
	"time"

	"session-manager/node/account"
)

// These events change only the snapshot's Activity.
type (
	// Announced reports that the account has gone online to show that its device is in use.
	Announced struct{}
	// PhoneSeen reports that the account's phone sent something at the given time.
	PhoneSeen struct{ At time.Time }
	// PhonePinged reports that the phone was asked for a sign of life.
	PhonePinged struct{}
	// PhoneReported reports that a session.phone event was stored.
	PhoneReported struct{ Offline bool }
)

func (Announced) event()     {}
func (PhoneSeen) event()     {}
func (PhonePinged) event()   {}
func (PhoneReported) event() {}

// phoneSeenPrecision keeps a busy phone from causing a write of the snapshot for each message.
const phoneSeenPrecision = time.Hour

// beginActivity starts the record of activity at a login, unless the device has one.
func (m *Machine) beginActivity(now time.Time) {
	switch a := &m.snapshot.Activity; {
	case !a.Since.IsZero():
	case m.unproven:
		*a = account.Activity{Since: now, IsNew: true, PhoneSeenAt: now}
	default: // the device was imported, or linked by an earlier release
		a.Since = cmp.Or(m.lastOnline, now)
	}
}

// recordActivity handles the events of this file.
func (m *Machine) recordActivity(now time.Time, e Event) {
	a := &m.snapshot.Activity
	switch e := e.(type) {
	case Announced:
		a.AnnouncedAt = now
		a.IsNew = false
	case PhoneSeen:
		if e.At.After(now) {
			e.At = now
		}
		if e.At.Sub(a.PhoneSeenAt) >= phoneSeenPrecision {
			a.PhoneSeenAt = e.At
		}
	case PhonePinged:
		a.PhonePingedAt = now
	case PhoneReported:
		a.PhoneOffline = e.Offline
	}
}
