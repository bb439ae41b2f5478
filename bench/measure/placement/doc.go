// Package placement benchmarks the ring in isolation: how many accounts move when a node joins or leaves, how evenly
// they are spread over 1 to 1,000 nodes, and what building the ring and looking up an owner cost. It is a simulation
// that starts no processes.
package placement
