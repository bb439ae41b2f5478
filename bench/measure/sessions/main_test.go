package sessions

import (
	"testing"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/testbin"
)

var built = testbin.Programs{Extra: []string{baseline.Program}}

func TestMain(m *testing.M) { built.Main(m) }
