package load

import (
	"fmt"
	"time"

	"session-manager/bench/testkit/quantile"
)

// Result is the outcome of a load.
type Result struct {
	Took     time.Duration
	Statuses map[int]int     // response counts by status
	Broken   int             // requests without a response, because of a connection error or a timeout
	Err      error           // the first such error, if any
	Latency  []time.Duration // sorted latencies of the 2xx responses
}

// Succeeded returns the number of 2xx responses.
func (r *Result) Succeeded() int { return len(r.Latency) }

// Failed returns the number of requests that got another status, or no response.
func (r *Result) Failed() int {
	n := r.Broken
	for status, count := range r.Statuses {
		if !isSuccess(status) {
			n += count
		}
	}
	return n
}

// Check returns an error unless there was at least one request and all got a 2xx response.
func (r *Result) Check() error {
	if r.Succeeded() > 0 && r.Failed() == 0 {
		return nil
	}
	err := fmt.Errorf("%d of %d requests succeeded; status codes %v, %d without a response", r.Succeeded(), r.Succeeded()+r.Failed(),
		r.Statuses, r.Broken)
	if r.Err != nil {
		err = fmt.Errorf("%w: %w", err, r.Err)
	}
	return err
}

// Rate returns the 2xx responses per second.
func (r *Result) Rate() float64 { return float64(r.Succeeded()) / r.Took.Seconds() }

// Quantile returns the q-quantile of the 2xx latencies, or 0 if there are none.
func (r *Result) Quantile(q float64) time.Duration {
	if len(r.Latency) == 0 {
		return 0
	}
	return time.Duration(quantile.Ms(r.Latency, q) * float64(time.Millisecond))
}

func isSuccess(status int) bool { return status >= 200 && status < 300 }
