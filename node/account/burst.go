package account

import (
	"strconv"
	"strings"
)

// BurstEvent is the event that replaces EventMessage for a webhook with a Burst. The log doesn't have it, so EventTypes doesn't either.
const BurstEvent = "message.burst"

// Burst says how a webhook joins the messages that a person writes in quick succession. The zero value joins none.
type Burst struct {
	QuietSeconds int `json:"quiet_seconds"` // a burst ends when the person has written nothing for this long
	MaxSeconds   int `json:"max_seconds"`   // or this long after its first message
}

// IsSet reports whether messages are joined.
func (b Burst) IsSet() bool { return b != Burst{} }

// Sequences is a list of sequence numbers. It is a string, so that a struct with such a field is comparable.
type Sequences string

// With returns the list with one more number.
func (s Sequences) With(sequence int64) Sequences {
	return Sequences(strings.TrimSpace(string(s) + " " + strconv.FormatInt(sequence, 10)))
}

// List returns the numbers in the order in which they were added.
func (s Sequences) List() (list []int64) {
	for field := range strings.FieldsSeq(string(s)) {
		sequence, _ := strconv.ParseInt(field, 10, 64) // With has written it
		list = append(list, sequence)
	}
	return list
}
