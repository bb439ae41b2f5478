package account

import "time"

// Position locates an event among the events of all accounts, which are ordered by the time they were stored. A
// Position with only Time set precedes all events with that time.
type Position struct {
	Time     time.Time // by the database's clock, to the microsecond
	Cliente  int64
	Sequence int64
}

// PositionedEvent is an event of any account, with its position.
type PositionedEvent struct {
	Position
	Event
}
