// Package platform holds the system calls that only Linux has, each with a substitute for macOS. Production needs Linux. The substitutes
// are good enough for development on one machine, and each one says what it gives up.
package platform
