package account

import "time"

// WhatsApp unlinks a device after these times, and the account must then be paired again.
const (
	// MaxDeviceOffline is how long a linked device may stay offline.
	MaxDeviceOffline = 30 * 24 * time.Hour
	// MaxPhoneOffline is how long the account's phone may stay offline. Linked devices can't see whether it is online.
	MaxPhoneOffline = 14 * 24 * time.Hour
)
