package chatstate

import "testing"

func TestStoredClearAttemptsParse(t *testing.T) {
	cut := cutoff{unix: 1700000000, sequence: 7}
	for text, want := range map[string]clearAttempt{
		"range:1700000000:7":               {cut: cut},
		"range:1700000000:7:1600000000123": {cut: cut, previous: 1600000000123},
	} {
		if got, ok := parseClearAttempt(text); !ok || got != want {
			t.Errorf("%q: got %v, %v; want %v", text, got, ok, want)
		}
	}
}
