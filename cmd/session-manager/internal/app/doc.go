// Package app assembles and runs one node. It owns what belongs to the process: the data directory, secrets, ports, file
// descriptors and health. Start with [Run].
package app
