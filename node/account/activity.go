package account

import (
	"cmp"
	"time"
)

// Activity records the signs of life without which WhatsApp unlinks a device. It is zero until the device has logged in.
type Activity struct {
	Since       time.Time `json:"Since,omitzero"`       // when the record began
	IsNew       bool      `json:"IsNew,omitzero"`       // the device hasn't been online since it was linked
	AnnouncedAt time.Time `json:"AnnouncedAt,omitzero"` // when the device last went online to show that it is in use

	PhoneSeenAt   time.Time `json:"PhoneSeenAt,omitzero"`   // when the phone last sent something, to within an hour
	PhonePingedAt time.Time `json:"PhonePingedAt,omitzero"` // when the phone was last asked for a sign of life
	PhoneOffline  bool      `json:"PhoneOffline,omitzero"`  // the last session.phone event was a warning
}

// IdleSince returns the time after which the device isn't known to have been online.
func (a Activity) IdleSince() time.Time { return cmp.Or(a.AnnouncedAt, a.Since) }

// PhoneSilentSince returns the time after which the phone isn't known to have been online.
func (a Activity) PhoneSilentSince() time.Time { return cmp.Or(a.PhoneSeenAt, a.Since) }

// LinkedUntil estimates when WhatsApp will unlink an account that is offline.
func (s *Snapshot) LinkedUntil() time.Time {
	if deadline := s.Activity.IdleSince().Add(MaxDeviceOffline); deadline.After(s.OfflineSince) {
		return deadline
	}
	return s.OfflineSince.Add(MaxDeviceOffline) // the activity is unknown, or the device has outlived that deadline
}
