package app

import (
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/leaks"
	"session-manager/bench/testkit/postgres"
)

// databases provides each test with its own database on one shared Postgres server.
var databases postgres.Tests

// suite runs the tests and stops the Postgres server before goleak looks for leftover goroutines.
type suite struct{ m *testing.M }

func (s suite) Run() int { return databases.Run(s.m) }

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(suite{m}, leaks.Whatsmeow()...)
}
