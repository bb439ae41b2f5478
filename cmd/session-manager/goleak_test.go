package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/leaks"
	"session-manager/cmd/session-manager/internal/app"
)

// runAsProgramEnv is the environment variable that makes the test binary act as the program, so that tests can start a
// process without building one.
const runAsProgramEnv = "TEST_IS_SESSION_MANAGER"

func TestMain(m *testing.M) {
	// If serve accepted a flag that a test expects it to reject, the node would otherwise connect to the real WhatsApp.
	runNode = func(ctx context.Context, o app.Options) error {
		if o.WhatsAppEndpoint == "" {
			return errors.New("tests may run a node only with --whatsapp-endpoint")
		}
		return app.Run(ctx, o)
	}
	// A node in a test starts this binary as its crash watcher, which must not run the tests again.
	if len(os.Args) > 1 && os.Args[1] == "judge" {
		main()
	}
	switch os.Getenv(runAsProgramEnv) {
	case "":
	case "panic":
		ignoreSIGPIPE()
		unblock(os.Stderr)
		panic("a crash that nobody reads about: " + strings.Repeat("x", 1<<20))
	default:
		main()
	}
	goleak.VerifyTestMain(m, leaks.Fasthttp()...)
}
