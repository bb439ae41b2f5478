// Package sessions has the benchmarks of what accounts cost: sending, receiving, conversing, starting, idling, and running under a mixed
// load.
//
// Each exported type is a scenario of "bench measure", and its fields are the scenario's flags. Most scenarios compare the product with
// bare whatsmeow. Package testbed provides the processes and the measurements, and [Turn] is a typical scenario to read first.
package sessions
