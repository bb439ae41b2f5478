package faults

import (
	"testing"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/faults/internal/impaired"
)

// A half-working node ends up without the accounts that it can't serve, and all nodes name the cause. The scenarios mostly wait, so they
// run in parallel, each in its own namespace.
func TestImpairedNode(t *testing.T) {
	for name := range impaired.Scenarios {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !harness.InNamespace() {
				runInNamespace(t, 10*time.Minute)
				return
			}
			runSlow(t, name, harness.Options{})
		})
	}
}
