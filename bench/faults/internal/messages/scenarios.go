// Package messages has the fault scenarios that follow texts, files and webhook events while WhatsApp, endpoints or nodes fail.
package messages

import (
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// Scenarios lists this package's scenarios by name, with their full sizes.
var Scenarios = map[string]harness.Scenario{
	"crossing": {About: "no fault; both sides of a chat send concurrently", Defaults: harness.Options{Clientes: 6, Rate: 60}, Run: crossing},
	"phones-forget": {About: "phones repeatedly lose their Signal sessions while both sides of a chat send concurrently",
		Defaults: harness.Options{Clientes: 8, Rate: 120}, Run: phonesForget},
	"files-kill": {About: "a node is killed while its accounts send files",
		Defaults: harness.Options{Clientes: 60, Many: 200, Rate: 10}, Run: filesKill},
	"files-rolling": {About: "rolling restart with SIGTERM while files are sent",
		Defaults: harness.Options{Clientes: 60, Many: 200, Rate: 10}, Run: filesRolling},
	"files-hosts": {About: "media hosts fail, expire authorizations and drop connections during large uploads",
		Defaults: harness.Options{Clientes: 3, Size: 50_000_000}, Run: filesHosts},
	"kinds": {About: "no fault; a phone validates one message of each type", Defaults: harness.Options{Clientes: 3}, Run: kinds},
	"refused-value": {About: "a sender's name and messages contain NUL bytes, which Postgres rejects", Defaults: harness.Options{Clientes: 60},
		Run: rejectedValue},
	"lookups": {About: "clients send to new numbers while WhatsApp throttles every third lookup",
		Defaults: harness.Options{Clientes: 30, Many: 10_000}, Run: lookups},
	"stream-errors": {About: "WhatsApp sends a stream error soon after each login", Defaults: harness.Options{Clientes: 60, For: time.Minute},
		Run: streamErrors},
	"events": {About: "webhook delivery while owners are killed and Postgres, etcd and an account go offline",
		Defaults: harness.Options{Clientes: 30, Rate: 50, Rounds: 50, For: time.Minute, Many: 100},
		NodeArgs: func(harness.Options) []string { return []string{cluster.AllowPrivate} }, Run: events},
	"refused-events": {About: "a webhook endpoint permanently rejects every hundredth event",
		Defaults: harness.Options{Clientes: 1, Rate: 10, For: 2 * time.Minute},
		NodeArgs: func(o harness.Options) []string {
			return []string{cluster.AllowPrivate, "--webhook-defer", (o.For / 2).String()}
		},
		Run: rejectedEvents},
	"endpoint-away": {About: "a webhook endpoint returns 503 for a while, and then 404",
		Defaults: harness.Options{Clientes: 30, Rate: 10, For: 5 * time.Minute},
		NodeArgs: func(harness.Options) []string { return []string{cluster.AllowPrivate} }, Run: endpointDown},
}
