package storetest

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"

	signallog "go.mau.fi/libsignal/logger"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
)

var databases postgres.Tests

// Main runs a package's tests, stops their Postgres server and exits. It fails if the tests leave a goroutine running.
func Main(m *testing.M) {
	signallog.Configure("") // libsignal creates its logger on first use, which is a data race in parallel tests
	limitParallelism()

	// A statement that a test looks up is also part of its binary. Reading the source before m.Run keeps the other files in these
	// directories from invalidating the cached result. The tests that check all statements are in package schema, which doesn't call Main.
	AllStatements()

	code := databases.Run(m)
	if code == 0 {
		if err := goleak.Find(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// maxParallel limits the tests that run at once, so that they stay below the 200 connections of the shared Postgres server.
const maxParallel = 8

// limitParallelism lowers -test.parallel to maxParallel.
func limitParallelism() {
	flag.Parse()
	if parallel := flag.Lookup("test.parallel").Value.(flag.Getter); parallel.Get().(int) > maxParallel {
		_ = parallel.Set(strconv.Itoa(maxParallel))
	}
}

// Volume returns how much data a test uses: quick by default, and full under make test-all.
func Volume(quick, full int) int {
	if testbin.All() {
		return full
	}
	return quick
}
