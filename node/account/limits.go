package account

import "time"

// WhatsApp unlinks a device after these times, and the account must then be paired again.
const (
	// MaxDeviceOffline is how long a linked device may go without announcing that it is online.
	MaxDeviceOffline = 30 * 24 * time.Hour
	// MaxPhoneOffline is how long the account's phone may stay offline.
	MaxPhoneOffline = 14 * 24 * time.Hour
)
