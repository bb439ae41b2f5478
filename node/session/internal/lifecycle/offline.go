package lifecycle

import (
	"cmp"
	"time"

	"session-manager/node/account"
)

// trackOffline records since when a paired account has been offline. The end of the session counts, for the next owner to report.
func (m *Machine) trackOffline(now time.Time) {
	switch {
	case m.snapshot.State == account.Ready && m.phase != Over:
		m.lastOnline, m.snapshot.OfflineSince = time.Time{}, time.Time{}
	case !m.paired:
		m.snapshot.OfflineSince = time.Time{}
	case m.snapshot.OfflineSince.IsZero():
		m.snapshot.OfflineSince = cmp.Or(m.lastOnline, now)
	}
}

// restore applies what the previous session stored. The event may arrive late if the store was unavailable.
func (m *Machine) restore(e Restored) {
	m.lastOnline = e.OfflineSince
	if !e.OfflineSince.IsZero() && !m.snapshot.OfflineSince.IsZero() {
		m.snapshot.OfflineSince = e.OfflineSince
	}
	m.snapshot.UnlinkedAt = cmp.Or(m.snapshot.UnlinkedAt, e.UnlinkedAt)
	m.snapshot.RelinkedAt = cmp.Or(m.snapshot.RelinkedAt, e.RelinkedAt)
	m.snapshot.Fetches = max(m.snapshot.Fetches, e.Fetches)
	m.snapshot.Activity = cmp.Or(m.snapshot.Activity, e.Activity)
	if m.snapshot.Unlinked.Code == "" && m.snapshot.State != account.Ready {
		m.snapshot.Unlinked, m.snapshot.LastPhone = e.Unlinked, e.LastPhone
	}
}
