package api

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// appendStatus matches encoding/json byte for byte, for any input.
func TestAppendStatusMatchesEncodingJSON(t *testing.T) {
	text := rapid.OneOf(rapid.String(), rapid.StringMatching(`[ -~]{0,20}`),
		rapid.Just("data:image/png;base64,iVBORw0KGgo+/=="), rapid.Just("a\u2028<b>\xff"))
	known := rapid.SampledFrom(slices.Sorted(maps.Keys(stateTable)))
	rapid.Check(t, func(t *rapid.T) {
		state := rapid.OneOf(known, rapid.Map(text, func(s string) account.State { return account.State(s) })).Draw(t, "state")
		snap := &account.Snapshot{State: state, Attempts: rapid.Int().Draw(t, "attempts"), Stopped: rapid.Bool().Draw(t, "stopped")}
		body := statusOf(ownership.Cliente(rapid.Int64().Draw(t, "cliente")), snap, rapid.Int().Draw(t, "most"))
		if rapid.Bool().Draw(t, "picture") {
			picture := text.Draw(t, "QR")
			body.QRCodeBase64 = &picture
		}
		want, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		if got := appendStatus(nil, body.Cliente, snap, body.MaxAttempts, body.QRCodeBase64); string(got) != string(want) {
			t.Errorf("%s\nwant\n%s", got, want)
		}
	})
}

// This test catches a new field or state that appendStatus doesn't handle.
func TestAppendStatusCoversAllStates(t *testing.T) {
	for state := range stateTable {
		snap := &account.Snapshot{State: state, Attempts: 1}
		want, err := json.Marshal(statusOf(51, snap, 3))
		if err != nil {
			t.Fatal(err)
		}
		if got := appendStatus(nil, 51, snap, 3, nil); string(got) != string(want) || len(got) > statusBufferSize {
			t.Errorf("%s\nwant\n%s", got, want)
		}
	}
}
