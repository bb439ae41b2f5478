// These tests use package device through a whole store. They have their own directory because Go would otherwise compile every package
// between device and storetest a second time, against the in-package tests.
package integration_test

import (
	"testing"

	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }
