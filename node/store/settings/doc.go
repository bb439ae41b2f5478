// Package settings stores the settings of accounts. Settings are independent of ownership, so any node may change them
// through Store. The owner keeps them in a Cache, which is filled when the device is loaded and read again after a
// change.
package settings
