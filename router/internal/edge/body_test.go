package edge

import (
	"strings"
	"testing"

	"session-manager/router/internal/quota"
)

// One key can use at most three quarters of the memory for bodies.
func TestOneKeyCannotUseAllBodyMemory(t *testing.T) {
	all := &Server{cfg: Config{BodyMemory: 1 << 20, Bodies: new(quota.Shares)}}
	read := func(by string) error {
		b := &bodyBuffer{server: all, keyName: by}
		return b.read(strings.NewReader(strings.Repeat("a", 200<<10)), 200<<10, 1<<20)
	}
	for i := range 4 {
		if err := read("greedy"); (err == nil) != (i < 3) {
			t.Errorf("body %d of one key: %v", i+1, err)
		}
	}
	if err := read("modest"); err != nil {
		t.Errorf("body of another key: %v", err)
	}
}
