package main

import "session-manager/bench/measure/rivals"

// rivalCommand runs the rivals that are built into this program.
type rivalCommand struct {
	rivals.Command
}
