package payload

import (
	"encoding/json"
	"time"

	"session-manager/node/account"
)

// profileUpdate is a change to the account's own profile.
type profileUpdate struct {
	Changed string          `json:"changed"` // name, picture, privacy
	At      string          `json:"timestamp"`
	Name    *string         `json:"name,omitempty"`
	Privacy account.Privacy `json:"privacy,omitempty"`
}

func (u profileUpdate) event(at time.Time) Event {
	u.At = Time(at)
	data, _ := json.Marshal(u) // strings can always be marshaled
	return Event{Name: account.EventProfileUpdate, At: at, Payload: data}
}

// OwnNameChanged returns the event for the account's new name.
func OwnNameChanged(name string, at time.Time) Event {
	return profileUpdate{Changed: "name", Name: &name}.event(at)
}

// OwnPictureChanged returns the event for a change to the account's picture. WhatsApp doesn't say whether it was replaced or removed.
func OwnPictureChanged(at time.Time) Event { return profileUpdate{Changed: "picture"}.event(at) }

// PrivacyChanged returns the event for privacy settings that have changed.
func PrivacyChanged(changed account.Privacy, at time.Time) Event {
	return profileUpdate{Changed: "privacy", Privacy: changed}.event(at)
}
