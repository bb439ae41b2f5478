package quantile

import (
	"math"
	"testing"
	"time"
)

func TestQuantiles(t *testing.T) {
	hundred := make([]time.Duration, 100)
	for i := range hundred {
		hundred[i] = time.Duration(100-i) * time.Millisecond
	}
	for _, c := range []struct {
		all     []time.Duration
		q, want float64
	}{
		{hundred, 0.5, 50}, {hundred, 0.99, 99}, {hundred, 1, 100}, {hundred, 0, 1},
		{hundred[:1], 0.5, 100}, {hundred[:1], 0.99, 100},
	} {
		if got := Ms(c.all, c.q); got != c.want {
			t.Errorf("quantile %v of %d values: got %v, want %v", c.q, len(c.all), got, c.want)
		}
	}
	if !math.IsNaN(Ms(nil, 0.5)) {
		t.Error("the quantile of no values is not NaN")
	}
}
