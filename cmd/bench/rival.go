package main

import "session-manager/bench/measure/rivals"

// rivalCommand runs one of the alternative implementations that the benchmarks compare the product with.
type rivalCommand struct {
	rivals.Command
}
