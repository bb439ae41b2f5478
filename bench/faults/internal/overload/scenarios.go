// Package overload has the fault scenarios in which clients flood a node with requests or connections.
package overload

import (
	"time"

	"session-manager/bench/faults/harness"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"one-key": {About: "one caller sends 9,000 messages at once to a cliente that waits", Defaults: harness.Options{Clientes: 30, Many: 9000},
		Run: oneKey},
	"unpaired-flood": {About: "somebody asks for thousands of clientes that nobody has paired",
		Defaults: harness.Options{Clientes: 30, Many: 3000, For: 6 * time.Minute}, Run: unpairedFlood},
	"descriptors": {About: "more connections come to a node than it may open files", Defaults: harness.Options{Clientes: 30},
		Configure: fewDescriptors,
		Run:       descriptors},
	"memory": {About: "thousands of callers without a key declare a megabyte each",
		Defaults: harness.Options{Clientes: 3, Rate: 10, Many: 2000, For: 6 * time.Second},
		Run:      memory},
}
