package retention

import (
	"fmt"
	"time"
)

// quietTime is how long after its start a node only logs that it keeps idempotency keys for longer, which every start causes.
const quietTime = 2 * settleTime

// Notice tells operators why a node's flag isn't in force.
type Notice struct {
	Since   time.Time
	Message string
}

// Notices returns a notice for each retention that is longer than the flag of any node.
func (p *Policy) Notices() (notices []Notice) {
	add := func(flag string, s standing) {
		if s.obstacle != "" {
			message := fmt.Sprintf("a shorter --%s isn't in force, because %s. The retention is %s", flag, s.obstacle, describe(s.value))
			notices = append(notices, Notice{s.since, message})
		}
	}

	s := p.current()
	add(EventsFlag, s.events)
	if s.keys.obstacle != "" && time.Since(p.started) >= quietTime {
		add(KeysFlag, s.keys)
	}
	return notices
}

// logFields describes a retention and where it comes from.
func (p *Policy) logFields(flag string, s standing) []any {
	source := "cluster"
	switch own := p.cfg.Self.Flags[flag]; {
	case own == Format(&s.value):
		source = "flag"
	case own == unset && s.value == defaultEvents:
		source = "default"
	case own == unset:
		source = "database"
	}

	fields := []any{"retention", describe(s.value), "source", source}
	if s.obstacle != "" {
		fields = append(fields, "shorter_value_waits_because", s.obstacle)
	}
	return fields
}
