package outages

import "testing"

func TestLogLines(t *testing.T) {
	log := "time=2026-11-24T03:57:46.873Z level=ERROR msg=\"it stops\"\n" +
		"time=2026-11-24T03:57:46.885Z level=INFO msg=\"all sessions on the lease have stopped\" lease=7\n"
	if got := loggedAt(log, "all sessions on the lease"); got.Format("15:04:05.000") != "03:57:46.885" {
		t.Errorf("loggedAt = %v, want 03:57:46.885", got)
	}
	if !loggedAt(log, "something else").IsZero() {
		t.Error("loggedAt found text that isn't in the log")
	}
	if got := warnings(log); len(got) != 2 {
		t.Errorf("got warnings %q, want 2", got)
	}
}
