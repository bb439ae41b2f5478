package database

import "testing"

func TestOldPostgresIsRejected(t *testing.T) {
	for version, old := range map[int]bool{90624: true, 110022: true, 120000: false, 150004: false} {
		if err := checkVersionNum(version); IsUnusable(err) != old {
			t.Errorf("%d: %v", version, err)
		}
	}
}
