package overload

import (
	"testing"

	"session-manager/bench/testkit/testbin"
)

var built testbin.Programs

func TestMain(m *testing.M) { built.Main(m) }
