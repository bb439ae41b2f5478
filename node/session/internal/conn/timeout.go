package conn

import (
	"sync/atomic"
	"time"
)

// TimeoutOverride lets a test replace a timeout while sessions are running. The zero value overrides nothing.
type TimeoutOverride struct{ nanos atomic.Int64 }

// Set replaces the timeout for operations that start afterwards.
func (o *TimeoutOverride) Set(d time.Duration) { o.nanos.Store(int64(d)) }

// Or returns the timeout that was set, or standard if none was.
func (o *TimeoutOverride) Or(standard time.Duration) time.Duration {
	if d := o.nanos.Load(); d != 0 {
		return time.Duration(d)
	}
	return standard
}
