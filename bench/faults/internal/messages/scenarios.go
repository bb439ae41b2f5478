// Package messages has the fault scenarios that follow texts, files and webhook events while WhatsApp, endpoints or nodes fail.
package messages

import (
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"crossing": {About: "nothing happens, and letters cross with answers", Defaults: harness.Options{Clientes: 6, Rate: 60}, Run: crossing},
	"phones-forget": {About: "phones lose their Signal sessions again and again, and letters cross with answers",
		Defaults: harness.Options{Clientes: 8, Rate: 120}, Run: phonesForget},
	"files-kill": {About: "the owner of accounts that send files is killed",
		Defaults: harness.Options{Clientes: 60, Many: 200, Rate: 10}, Run: filesKill},
	"files-rolling": {About: "each node in turn is stopped by SIGTERM and started again while files are sent",
		Defaults: harness.Options{Clientes: 60, Many: 200, Rate: 10}, Run: filesRolling},
	"files-hosts": {About: "media hosts are dead, end authorisations early and cut connections while large files are sent",
		Defaults: harness.Options{Clientes: 3, Size: 50_000_000}, Run: filesHosts},
	"kinds": {About: "nothing happens, and a phone looks at a message of each type", Defaults: harness.Options{Clientes: 3}, Run: kinds},
	"refused-value": {About: "a stranger writes whose name and texts hold what the store refuses", Defaults: harness.Options{Clientes: 60},
		Run: rejectedValue},
	"lookups": {About: "callers write to new numbers, and WhatsApp throttles every third look-up",
		Defaults: harness.Options{Clientes: 30, Many: 10_000}, Run: lookups},
	"stream-errors": {About: "WhatsApp breaks each stream soon after its login", Defaults: harness.Options{Clientes: 60, For: time.Minute},
		Run: streamErrors},
	"events": {About: "a webhook waits for what happens while owners are killed, and Postgres, etcd and an account go away",
		Defaults: harness.Options{Clientes: 30, Rate: 50, Rounds: 50, For: time.Minute, Many: 100},
		NodeArgs: func(harness.Options) []string { return []string{cluster.AllowPrivate} }, Run: events},
	"refused-events": {About: "a webhook refuses every hundredth event for ever",
		Defaults: harness.Options{Clientes: 1, Rate: 10, For: 2 * time.Minute},
		NodeArgs: func(o harness.Options) []string {
			return []string{cluster.AllowPrivate, "--webhook-defer", (o.For / 2).String()}
		},
		Run: rejectedEvents},
	"endpoint-away": {About: "the endpoint of a webhook answers 503 for a while, and then 404",
		Defaults: harness.Options{Clientes: 30, Rate: 10, For: 5 * time.Minute},
		NodeArgs: func(harness.Options) []string { return []string{cluster.AllowPrivate} }, Run: endpointDown},
}
