package lifecycle

import (
	"cmp"
	"time"

	"session-manager/node/account"
)

// noteOffline records since when a paired account has been offline.
func (m *Machine) noteOffline(now time.Time) {
	switch {
	case m.snapshot.State == account.Ready:
		m.lastOnline, m.snapshot.OfflineSince = time.Time{}, time.Time{}
	case !m.paired:
		m.snapshot.OfflineSince = time.Time{}
	case m.snapshot.OfflineSince.IsZero():
		m.snapshot.OfflineSince = cmp.Or(m.lastOnline, now)
	}
}

// recall takes over what the previous session stored. It may come late, when the store was away.
func (m *Machine) recall(e Recalled) {
	m.lastOnline = e.OfflineSince
	if !e.OfflineSince.IsZero() && !m.snapshot.OfflineSince.IsZero() {
		m.snapshot.OfflineSince = e.OfflineSince
	}
	m.snapshot.Fetches = max(m.snapshot.Fetches, e.Fetches)
	if m.snapshot.Unlinked.Code == "" && m.snapshot.State != account.Ready {
		m.snapshot.Unlinked, m.snapshot.LastPhone = e.Unlinked, e.LastPhone
	}
}
