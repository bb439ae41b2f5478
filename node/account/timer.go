package account

import "time"

// ChatTimer is a chat's disappearing-messages timer.
type ChatTimer struct {
	Seconds uint32    // 0 if messages don't disappear
	SetAt   time.Time // zero if the chat's timer is unknown
}
