package account

import "time"

// SendingHours is the daily window in which the outbox sends. The zero value is always open.
type SendingHours struct {
	From     string `json:"from"` // "09:00"
	To       string `json:"to"`
	Timezone string `json:"timezone"`
	Days     uint8  `json:"days,omitempty"` // a bit for each time.Weekday on which the window opens; 0 means every day
}

// NextOpen returns now if the window is open, and otherwise the time at which it opens next.
func (h SendingHours) NextOpen(now time.Time) time.Time { return now } // SCAFFOLD
