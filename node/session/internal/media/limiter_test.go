package media

import (
	"context"
	"errors"
	"testing"
)

// An account whose transfers are all stuck, for example behind a dead proxy, leaves slots for the others.
func TestStuckAccountDoesNotBlockOthers(t *testing.T) {
	l := newLimiter(4, 2)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	var stuck []func()
	for range 2 {
		release, err := l.acquire(t.Context(), 51)
		if err != nil {
			t.Fatal(err)
		}
		stuck = append(stuck, release)
	}
	if _, err := l.acquire(canceled, 51); !errors.Is(err, context.Canceled) {
		t.Errorf("third slot: got %v, want context.Canceled", err)
	}
	release, err := l.acquire(t.Context(), 52)
	if err != nil {
		t.Fatal(err)
	}
	release()
	for _, release := range stuck {
		release()
	}
	if len(l.all) > 0 || len(l.accounts) > 0 {
		t.Errorf("%d slots are still held, by %v", len(l.all), l.accounts)
	}
}
