// Package rivalstest supports tests that run rivals.
package rivalstest

import (
	"fmt"
	"os"
	"testing"

	"github.com/alecthomas/kong"
	"go.uber.org/goleak"

	"session-manager/bench/measure/rivals"
)

// Main implements TestMain. If the test binary is invoked as "rival ...", it stands in for that subcommand of bench
// instead of running the tests.
func Main(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == "rival" {
		fmt.Fprintln(os.Stderr, runRival(os.Args[2:]))
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

func runRival(args []string) error {
	var command rivals.Command
	parser, err := kong.New(&command)
	if err != nil {
		return err
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return err
	}
	return parsed.Run()
}
