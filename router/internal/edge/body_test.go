package edge

import (
	"strings"
	"testing"

	"session-manager/router/internal/quota"
)

// Large bodies of one key leave a quarter of the memory that there is for bodies.
func TestBodiesAreShared(t *testing.T) {
	all := &Server{cfg: Config{BodyBytes: 1 << 20, Bodies: new(quota.Shares)}}
	read := func(by string) error {
		b := &payload{of: all, by: by}
		return b.read(strings.NewReader(strings.Repeat("a", 200<<10)), 200<<10, 1<<20)
	}
	for i := range 4 {
		if err := read("greedy"); (err == nil) != (i < 3) {
			t.Errorf("body %d of one key: %v", i+1, err)
		}
	}
	if err := read("modest"); err != nil {
		t.Errorf("another key's: %v", err)
	}
}
