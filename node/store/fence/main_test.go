package fence_test

import (
	"testing"

	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }
