package faults

import (
	"maps"

	"session-manager/bench/faults/harness"
	"session-manager/bench/faults/internal/accounts"
	"session-manager/bench/faults/internal/impaired"
	"session-manager/bench/faults/internal/messages"
	"session-manager/bench/faults/internal/nemesis"
	"session-manager/bench/faults/internal/nodes"
	"session-manager/bench/faults/internal/outages"
	"session-manager/bench/faults/internal/outbox"
	"session-manager/bench/faults/internal/overload"
)

// subjects lists the scenarios of each subject. Their names are unique across all subjects.
var subjects = []map[string]harness.Scenario{
	accounts.Scenarios, impaired.Scenarios, messages.Scenarios, nemesis.Scenarios, nodes.Scenarios, outages.Scenarios, outbox.Scenarios,
	overload.Scenarios,
}

// scenarios holds all scenarios by name.
var scenarios = func() map[string]harness.Scenario {
	all := make(map[string]harness.Scenario)
	for _, subject := range subjects {
		maps.Copy(all, subject)
	}
	return all
}()
