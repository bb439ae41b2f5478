package app

import (
	"context"
	"errors"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// The node starts a new generation only after no other node has used the store for the whole wait. Another node or a
// store error restarts the wait.
func TestLostDataDirectoryStartsNewGenerationWhenAlone(t *testing.T) {
	const wait = 8 * time.Second
	errUnavailable := errors.New("away")
	for name, c := range map[string]struct {
		bindErr error
		others  func(second int) ([]string, error)
		at      int // second at which the new generation starts; -1 for never
	}{
		"no other node":              {ownership.ErrWiped, func(int) ([]string, error) { return nil, nil }, 9},
		"an old copy":                {ownership.ErrRestored, func(int) ([]string, error) { return nil, nil }, 9},
		"another node":               {ownership.ErrWiped, func(int) ([]string, error) { return []string{"n2"}, nil }, -1},
		"another store's etcd":       {ownership.ErrOtherStore, func(int) ([]string, error) { return nil, nil }, -1},
		"another node, which leaves": {ownership.ErrWiped, func(s int) ([]string, error) { return []string{"n2"}[min(s/5, 1):], nil }, 14},
		"store briefly unavailable": {ownership.ErrWiped, func(s int) ([]string, error) {
			if s == 7 {
				return nil, errUnavailable
			}
			return nil, nil
		}, 17},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				at, second := -1, 0
				e := localRecovery{wait: wait, others: func(context.Context) ([]string, error) { return c.others(second) },
					newGeneration: func(context.Context) error { at = second; return nil }}
				for ; at < 0 && second < 60; second++ {
					if err := e.tryNewGeneration(t.Context(), c.bindErr); (err == nil) != (at >= 0) {
						t.Fatalf("after %d s: %v", second, err)
					}
					time.Sleep(time.Second)
				}
				if at != c.at {
					t.Errorf("got a new generation after %d s, want %d", at, c.at)
				}
			})
		})
	}
}
