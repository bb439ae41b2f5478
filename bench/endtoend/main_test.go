package endtoend_test

import (
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/testbin"
)

var built = testbin.Programs{Extra: []string{baseline.Program}, Cleanup: closeClusters}

func TestMain(m *testing.M) {
	// whatsmeow ends this goroutine only after a minute.
	built.Main(m, goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).handleHistorySyncNotificationLoop"))
}
