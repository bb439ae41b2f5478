package app

import (
	"errors"
	"testing"
	"time"
)

func TestSlowStatementDoesNotFalsifyTheClockCheck(t *testing.T) {
	for name, c := range map[string]struct {
		end, ofDatabase int64 // seconds after the start
		isConclusive    bool
		err             error
	}{
		"right":           {1, 0, true, nil},
		"ahead":           {1, -11, true, errClockAhead},
		"behind":          {1, 12, true, errClockBehind},
		"slow request":    {60, 60, false, nil},
		"slow response":   {60, 0, false, nil},
		"slow and behind": {60, 71, true, errClockBehind},
	} {
		isConclusive, err := compareClocks(time.Unix(0, 0), time.Unix(c.end, 0), time.Unix(c.ofDatabase, 0))
		if isConclusive != c.isConclusive || !errors.Is(err, c.err) {
			t.Errorf("%s: got %v, %v; want %v, %v", name, isConclusive, err, c.isConclusive, c.err)
		}
	}
}
