package nodes

import (
	"testing"
	"time"
)

func TestMaxInWindow(t *testing.T) {
	start := time.Now()
	var at []time.Time
	for _, ms := range []int{0, 100, 900, 1500, 1600, 1700, 3000} {
		at = append(at, start.Add(time.Duration(ms)*time.Millisecond))
	}
	for span, want := range map[time.Duration]int{time.Second: 4, 100 * time.Millisecond: 2, time.Hour: 7, 0: 1} {
		if got := maxInWindow(at, span); got != want {
			t.Errorf("maxInWindow(%v) = %d, want %d", span, got, want)
		}
	}
	if maxInWindow(nil, time.Second) != 0 {
		t.Error("maxInWindow(nil) is not 0")
	}
}
