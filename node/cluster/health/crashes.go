package health

import (
	"fmt"
	"time"
)

const (
	// crashLimit is the number of crashes in a row at which a node rests.
	crashLimit = 3
	// crashWindow is how long a process must last to end a series of crashes. It exceeds the longest rest, because a node may crash only
	// when it has accounts.
	crashWindow = 30 * time.Minute
)

// CountCrash returns the number of crashes in a row after another one. age is the time since the crashed process started.
func CountCrash(before int, age time.Duration) int {
	if age >= crashWindow {
		return 1
	}
	return before + 1
}

// checkCrashes returns an error while a process should rest: for a minute after the third crash, two after the fourth, and at most 16.
func checkCrashes(crashes int, started, now time.Time) error {
	if crashes < crashLimit {
		return nil
	}

	rest := minStable
	for range crashes - crashLimit {
		rest = min(2*rest, maxStable)
	}

	if until := started.Add(rest); now.Before(until) {
		return fmt.Errorf("it crashed or was killed %d times in a row, which counts until %s", crashes, formatTime(until))
	}
	return nil
}
