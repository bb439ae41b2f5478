package harness

import (
	"testing"
	"time"
)

func TestAPassingCheckMissesOnlyALastingOutage(t *testing.T) {
	for name, c := range map[string]struct {
		every, takes, until time.Duration // of the failing attempts, in seconds
		wantMissed          bool
	}{
		"sends fail for two minutes":      {1, 0, 120, true},
		"sends hang for three minutes":    {30, 30, 180, true},
		"sends fail for 80 s":             {1, 0, 80, false},
		"a send fails now and then":       {10, 0, 300, false},
		"sends time out after the repair": {1, 30, 85, false},
	} {
		var o outage
		start := time.Now()
		for at := time.Duration(0); at < c.until; at += c.every {
			attempt := Span{start.Add(at * time.Second), start.Add((at + c.takes) * time.Second)}
			o.recordFailure(attempt)
			if o.needsCheck() {
				o.recordPass(attempt.To)
			}
		}

		if missed := o.missedChecks() > 0; missed != c.wantMissed {
			t.Errorf("%s: missed = %v, want %v", name, missed, c.wantMissed)
		}
	}
}
