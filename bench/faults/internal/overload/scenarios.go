// Package overload has the fault scenarios in which clients flood a node with requests or connections.
package overload

import (
	"time"

	"session-manager/bench/faults/harness"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"one-key": {About: "one client makes 9,000 concurrent sends from an account that can't log in",
		Defaults: harness.Options{Clientes: 30, Many: 9000},
		Run:      oneKey, EvictsNoOne: true},
	"unpaired-flood": {About: "a client requests thousands of unpaired accounts",
		Defaults: harness.Options{Clientes: 30, Many: 3000, For: 6 * time.Minute}, Run: unpairedFlood, EvictsNoOne: true},
	"descriptors": {About: "a node gets more connections than its open file limit", Defaults: harness.Options{Clientes: 30},
		Configure: fewDescriptors,
		Run:       descriptors, EvictsNoOne: true},
	"memory": {About: "thousands of unauthenticated requests each declare a 1 MB body",
		Defaults: harness.Options{Clientes: 3, Rate: 10, Many: 2000, For: 6 * time.Second},
		Run:      memory, EvictsNoOne: true},
}
