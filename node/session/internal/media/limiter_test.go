package media

import (
	"context"
	"errors"
	"testing"
)

// An account whose files are all stuck, as behind a dead proxy of its own, leaves places to others.
func TestStuckFilesOfOneAccount(t *testing.T) {
	p := newLimiter(4, 2)
	ended, end := context.WithCancel(t.Context())
	end()
	var stuck []func()
	for range 2 {
		done, err := p.take(t.Context(), 51)
		if err != nil {
			t.Fatal(err)
		}
		stuck = append(stuck, done)
	}
	if _, err := p.take(ended, 51); !errors.Is(err, context.Canceled) {
		t.Errorf("a third place: %v", err)
	}
	done, err := p.take(t.Context(), 52)
	if err != nil {
		t.Fatal(err)
	}
	done()
	for _, done := range stuck {
		done()
	}
	if len(p.all) > 0 || len(p.by) > 0 {
		t.Errorf("%d places are taken, by %v", len(p.all), p.by)
	}
}
