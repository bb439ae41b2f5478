// Package outbox has the fault scenarios that follow outbox items while their owners fail or their callers cancel them.
package outbox

import "session-manager/bench/faults/harness"

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"outbox-kill": {About: "owners are repeatedly killed, and then all nodes restarted, while they send outbox items",
		Defaults: harness.Options{Clientes: 100, Many: 10_000, Rounds: 10, Rate: -1}, Run: kill},
	"outbox-cancel": {About: "no fault; outbox items are canceled at the moment when they are sent",
		Defaults: harness.Options{Clientes: 4, Many: 1000}, Run: cancelRace},
}
