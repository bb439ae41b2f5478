package cluster_test

import (
	"os"
	"path/filepath"
	"testing"

	"session-manager/bench/testkit/testbin"
)

var built testbin.Programs

// TestMain runs the tests, unless the binary was invoked as a fake node (fake_test.go) or as the parent of a cluster
// (orphan_test.go).
func TestMain(m *testing.M) {
	switch filepath.Base(os.Args[0]) {
	case fakeProgram:
		os.Exit(fakeNode(os.Args[1:]))
	case fakeParent:
		os.Exit(parent(os.Args[1], os.Args[2]))
	}
	built.Main(m)
}
