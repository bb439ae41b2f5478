// Package cluster groups the packages that decide which node runs which account. It contains no code of its own, only
// the simulation and the transcripts that test those packages together.
package cluster
