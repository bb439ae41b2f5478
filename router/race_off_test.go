//go:build !race

package router

// raceEnabled reports whether the race detector is on. It allocates, and makes sync.Pool drop items.
const raceEnabled = false
