package account

import "time"

// Position is an event's place among those of all clientes, which are in the order in which they were stored. Where only Time is
// set, it stands before all events of that moment.
type Position struct {
	Time     time.Time // by the database's clock, to the microsecond
	Cliente  int64
	Sequence int64
}

// Placed is an event of any cliente.
type Placed struct {
	Position
	Event
}
