package testbin

import (
	"os"
	"testing"
)

// These environment variables choose a tier. Without them, only the quick tier runs.
const (
	fullEnv = "TEST_FULL" // make test FULL=1 sets it
	allEnv  = "TEST_ALL"  // make test-all sets it
)

// Quick reports whether only the quick tier runs.
func Quick() bool { return os.Getenv(fullEnv) == "" && !All() }

// All reports whether the slow tests run too.
func All() bool { return os.Getenv(allEnv) != "" }

// Full skips a test in the quick tier, because it takes seconds or needs more than Go.
func Full(t testing.TB) {
	t.Helper()
	if Quick() {
		t.Skip("full tier: run make test FULL=1, or set TEST_FULL=1")
	}
}

// Slow skips a test that only make test-all runs, because it takes long or depends on downloads.
func Slow(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("slow test: run make test-all, or set TEST_ALL=1")
	}
}
