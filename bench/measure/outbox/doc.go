// Package outbox has the benchmarks of the outbox: its punctuality, its throughput, its effect on direct sends, and the cost of items that
// aren't due.
//
// Each exported type is a scenario of "bench measure", and its fields are the scenario's flags. The scenarios compare the product with
// itself, so their testbeds have no rival. The outbox's guarantees are checked by the fault scenarios outbox-kill and outbox-cancel.
package outbox
