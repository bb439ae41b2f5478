package liveness

import "time"

// The schedule of the checks whose results the node reports to the Leaser, such as whether the database accepts writes.
const (
	// CheckInterval is the time between successful checks. A database check costs two commits, and a request that can't be
	// stored fails immediately anyway, so the interval can be long.
	CheckInterval = 10 * time.Second
	// CheckRetryInterval is the time until the next check after a failure.
	CheckRetryInterval = time.Second
	// CheckTimeout limits one check. A Postgres primary that has lost its synchronous standby never completes a write.
	CheckTimeout = 3 * time.Second
)

// CheckPause returns the time until the next check. It stays short for a while after a failure, so that all nodes get the same picture of
// a database that comes and goes.
func CheckPause(lastFailure time.Time) time.Duration {
	if time.Since(lastFailure) < 3*CheckInterval {
		return CheckRetryInterval
	}
	return CheckInterval
}
