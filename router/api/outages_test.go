package api

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

func TestOutagesFollowFromStatusEvents(t *testing.T) {
	var events []account.Event
	for hour, payload := range []string{
		`{"state":"QR_REQUIRED","previous":null}`,
		`{"state":"READY","previous":"QR_REQUIRED"}`,
		`{"state":"RECONNECTING","previous":"READY","offline_since":"2026-01-01T01:59:00.000Z"}`,
		`{"state":"DISCONNECTED_LOGOUT","previous":"RECONNECTING","message":"removed"}`,
		`{"state":"QR_REQUIRED","previous":"DISCONNECTED_LOGOUT"}`,
		`{"state":"READY","previous":"QR_REQUIRED"}`,
		`{"state":"READY","previous":"READY"}`,
		`{"state":"ERROR","previous":"READY"}`,
	} {
		events = slices.Insert(events, 0, account.Event{At: time.Date(2026, 1, 1, hour, 0, 0, 0, time.UTC), Payload: []byte(payload)})
	}

	const want = `[{"from":"2026-01-01T07:00:00.000Z","to":null,"state":"ERROR","message":null},` +
		`{"from":"2026-01-01T01:59:00.000Z","to":"2026-01-01T05:00:00.000Z","state":"DISCONNECTED_LOGOUT","message":"removed"}]`
	if got, _ := json.Marshal(outagesOf(events)); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
