package nemesis

import (
	"maps"
	"slices"
	"testing"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// firstPass returns the rounds that follow the fixed first one, until they have as many faults as there are kinds.
func firstPass(seed uint64) (rounds [][]strike) {
	for round := range schedule(seed) {
		rounds = append(rounds, round)
		if len(slices.Concat(rounds[1:]...)) >= len(faults) {
			break
		}
	}
	return rounds[1:]
}

func TestSeedDeterminesSchedule(t *testing.T) {
	first := slices.Concat(firstPass(1)...)
	if again := slices.Concat(firstPass(1)...); !slices.Equal(first, again) {
		t.Errorf("one seed gave %v and %v", first, again)
	}
	if slices.Equal(first, slices.Concat(firstPass(2)...)) {
		t.Errorf("two seeds gave %v", first)
	}
}

func TestScheduleOverlapsEveryKindOfFault(t *testing.T) {
	for seed := range uint64(50) {
		seen := make(map[string]bool)
		for _, round := range firstPass(seed) {
			for i, s := range round[1:] {
				if previous := round[i]; s.delay < previous.delay+previous.length {
					seen[previous.fault] = true
					seen[s.fault] = true
				}
			}
		}
		if got := harness.SortedKeys(seen); !slices.Equal(got, harness.SortedKeys(faults)) {
			t.Errorf("seed %d overlaps only %q", seed, got)
		}
	}
}

func second(n int64) time.Time { return time.Unix(n, 0) }

var exampleSends = []workload.Message{
	{Account: 51, ID: "A", Started: second(1), Accepted: second(11)},
	{Account: 51, ID: "B", Started: second(12), Accepted: second(30)},
	{Account: 51, ID: "C", Started: second(13), Accepted: second(14)},
	{Account: 52, Started: second(19)},
}

func TestMessagesFlowOnlyJustAfterAnAcknowledgement(t *testing.T) {
	for at, want := range map[int64]int{10: 0, 12: 1, 13: 0, 20: 0, 31: 1} {
		if got := countFlowing([]time.Time{second(at)}, exampleSends); got != want {
			t.Errorf("at second %d: got %d, want %d", at, got, want)
		}
	}
}

func TestAccountResumesWithItsFirstNewSend(t *testing.T) {
	want := map[ownership.Cliente]time.Duration{51: 4 * time.Second}
	if got := firstSends(exampleSends, second(10)); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLostOptOutIsFound(t *testing.T) {
	if got := unlisted([]string{"1", "2"}, []cluster.OptOut{{Phone: "1"}, {Phone: "3"}}); !slices.Equal(got, []string{"2"}) {
		t.Errorf("got %q, want only 2", got)
	}
}
