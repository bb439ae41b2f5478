package lifecycle_test

import (
	"fmt"
	"time"

	"session-manager/node/session/internal/lifecycle"
)

// An account is paired, and then its connection is lost.
func ExampleMachine() {
	now := time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)
	m := lifecycle.New(now, 3)
	for _, event := range []lifecycle.Event{
		lifecycle.Begin{},
		lifecycle.Found{}, // no device is stored
		lifecycle.Codes{Codes: []string{"the text of a QR code"}},
		lifecycle.Scanned{},
		lifecycle.LoggedIn{Phone: "+5491100000001"},
		lifecycle.Dropped{},
	} {
		effects := m.Step(now, event)
		fmt.Printf("%-10s %-13s %v\n", name(event), m.State(), names(effects))
		if len(effects) == 1 {
			if end, ok := effects[0].(lifecycle.Close); ok { // the caller has closed the socket
				effects = m.Step(now, lifecycle.Ended(end))
				fmt.Printf("%-10s %-13s %v\n", "Ended", m.State(), names(effects))
			}
		}
	}
	// Output:
	// Begin      INITIALIZING  [Read]
	// Found      INITIALIZING  [Connect]
	// Codes      QR_REQUIRED   [Deadline]
	// Scanned    RECONNECTING  [Deadline]
	// LoggedIn   READY         []
	// Dropped    READY         [Close]
	// Ended      DISCONNECTED_RECOVERABLE [Wait]
}

func name(v any) string { return fmt.Sprintf("%T", v)[len("lifecycle."):] }

func names(effects []lifecycle.Effect) (list []string) {
	for _, e := range effects {
		list = append(list, name(e))
	}
	return list
}
