package send

import (
	"math"
	"testing"

	"session-manager/node/payload"
)

func TestForwardingScoreJumpsTo127AtTheFifthForward(t *testing.T) {
	for before, want := range map[uint32]uint32{0: 1, 3: 4, 4: 127, 5: 127, 127: 127, math.MaxUint32: 127} {
		source := targetMessage{shown: payload.Content{ForwardingScore: before}}
		if got := forwardContext(&source).GetForwardingScore(); got != want {
			t.Errorf("a score of %d became %d, want %d", before, got, want)
		}
	}
}
