package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"session-manager/cmd/session-manager/internal/app"
)

// asProgram in the environment makes the test's binary the program itself: a process costs no build.
const asProgram = "TEST_IS_SESSION_MANAGER"

func TestMain(m *testing.M) {
	// If serve accepted a flag that a test expects it to reject, the node would otherwise connect to the real WhatsApp.
	runNode = func(ctx context.Context, o app.Options) error {
		if o.WhatsAppEndpoint == "" {
			return errors.New("tests may run a node only with --whatsapp-endpoint")
		}
		return app.Run(ctx, o)
	}
	// A node that runs in a test starts its judge, which is this program too: it would else run all tests once more.
	if len(os.Args) > 1 && os.Args[1] == "judge" {
		main()
	}
	switch os.Getenv(asProgram) {
	case "":
	case "panic":
		outlivePipes()
		unblock(os.Stderr)
		panic("a crash that nobody reads about: " + strings.Repeat("x", 1<<20))
	default:
		main()
	}
	goleak.VerifyTestMain(m,
		// fasthttp's clock and cleaners sleep for seconds before they notice that their work is over.
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*HostClient).connsCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*Client).mCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*TCPDialer).tcpAddrsClean"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"))
}
