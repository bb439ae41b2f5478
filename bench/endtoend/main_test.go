package endtoend_test

import (
	"testing"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/leaks"
	"session-manager/bench/testkit/testbin"
)

var built = testbin.Programs{Extra: []string{baseline.Program}, Cleanup: closeShared}

func TestMain(m *testing.M) {
	built.Main(m, append(leaks.Whatsmeow(), leaks.WhatsmeowHistory())...)
}
