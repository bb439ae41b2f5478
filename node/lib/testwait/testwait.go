// Package testwait lets a test wait for a condition instead of sleeping.
package testwait

import (
	"testing"
	"time"
)

// Timeout is how long a test waits for something that should happen. It is generous because it only delays a failing test, while
// a tight timeout fails a correct one on a busy machine.
const Timeout = time.Minute

const pollInterval = 5 * time.Millisecond

// Eventually polls condition until it returns true, and fails the test after Timeout. The description completes the sentence
// "timed out waiting for ...". Eventually works on the real clock and on the fake clock of a bubble.
func Eventually(t testing.TB, description string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(Timeout)
	for !condition() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", description)
		}
		time.Sleep(pollInterval)
	}
}
