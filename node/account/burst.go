package account

// BurstEvent is the event that replaces EventMessage for a webhook with a Burst. The log doesn't have it, so EventTypes doesn't either.
const BurstEvent = "message.burst"

// Burst says how a webhook joins the messages that a person writes in quick succession. The zero value joins none.
type Burst struct {
	QuietSeconds int `json:"quiet_seconds"` // a burst ends when the person has written nothing for this long
	MaxSeconds   int `json:"max_seconds"`   // or this long after its first message
}

// IsSet reports whether messages are joined.
func (b Burst) IsSet() bool { return b != Burst{} }
