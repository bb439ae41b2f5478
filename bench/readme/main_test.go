package readme_test

import (
	"testing"

	"session-manager/bench/testkit/testbin"
)

var built = testbin.Programs{Extra: []string{"bench"}}

func TestMain(m *testing.M) { built.Main(m) }
