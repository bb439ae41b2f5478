package call

import "testing"

func TestParsePrefer(t *testing.T) {
	for header, want := range map[string]int{
		"": 0, "wait=10": 10, "respond-async, Wait = 5": 5, `wait="7"`: 7, "wait=3, wait=9": 3,
		"wait": 0, "wait=-1": 0, "wait=1000": 60, "waiting=5": 0,
	} {
		if got := ParsePrefer(header); got != want {
			t.Errorf("ParsePrefer(%q) = %d, want %d", header, got, want)
		}
	}
}
