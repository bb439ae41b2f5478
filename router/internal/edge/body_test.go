package edge

import (
	"strings"
	"testing"

	"session-manager/node/lib/fair"
)

// One key can use at most three quarters of the memory for bodies.
func TestOneKeyCannotUseAllBodyMemory(t *testing.T) {
	all := &Server{cfg: Config{Bodies: fair.NewPool(1 << 20)}}
	read := func(by string) error {
		b := &bodyBuffer{server: all, holder: fair.Holder{Key: by}}
		err := b.read(strings.NewReader(strings.Repeat("a", 200<<10)), 200<<10, 1<<20)
		if err != nil {
			b.release()
		}
		return err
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
