package api

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
	"session-manager/node/account"
)

var stateDescriptions = []struct {
	state         account.State
	meaning, next string
}{
	{account.NotInitialized, "Stopped, or not started yet.", "Call `POST /session/start`."},
	{account.Initializing, "Connecting to get a QR code.", "Wait."},
	{account.QRRequired, "Waiting to be linked.", "[Link a phone](linking.md)."},
	{account.Ready, "Connected.", "Nothing."},
	{account.Reconnecting, "Logging in with stored credentials.", "Wait."},
	{account.DisconnectedRecoverable, "The connection was lost, and is being retried.", "Wait."},
	{account.AuthFailure, "Linking or login was rejected.", "Request a new QR code."},
	{account.DisconnectedLogout, "Unlinked on the phone, or logged out.", "Request a new QR code."},
	{account.DisconnectedBanned, "Banned or locked by WhatsApp.", "Wait for the ban to end, or call `POST /session/restart`."},
	{account.Error, "Paused after repeated failures.", "Wait, or call `POST /session/restart`."},
}

func TestStatesAreDocumented(t *testing.T) {
	t.Parallel()
	missing, yes := maps.Clone(stateTable), map[bool]string{true: "yes", false: "no"}
	var table strings.Builder
	table.WriteString("| State | Meaning | What to do | Can send | Needs QR | Recoverable |\n|---|---|---|---|---|---|\n")
	for _, d := range stateDescriptions {
		info := stateTable[d.state]
		delete(missing, d.state)
		fmt.Fprintf(&table, "| `%s` | %s | %s | %s | %s | %s |\n", d.state, d.meaning, d.next, yes[info.canSend], yes[info.needsQR],
			yes[info.recoverable])
	}
	for state := range missing {
		t.Errorf("stateDescriptions lacks %s", state)
	}
	docgen.Section(t, "../docs/accounts.md", "states", table.String())
}
