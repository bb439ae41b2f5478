// Package sessions has the benchmarks of what accounts cost: sending, receiving, starting, idling, and running under a mixed load.
//
// Each exported type is a scenario of "bench measure", and its fields are the scenario's flags. Most scenarios compare the product with
// bare whatsmeow; [Former], [FilesCPU] and [Rest] compare it with another build. Package testbed provides the processes and the
// measurements, and [Send] is a typical scenario to read first.
package sessions
