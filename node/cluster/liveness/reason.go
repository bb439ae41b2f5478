package liveness

import "sync/atomic"

// Reason holds why the node isn't ready, or nil if it is.
type Reason struct{ err atomic.Pointer[error] }

// Set sets the reason; nil means ready. It reports whether the reason has changed.
func (r *Reason) Set(err error) bool {
	before := r.Get()
	r.err.Store(&err)
	return (before == nil) != (err == nil) || err != nil && before.Error() != err.Error()
}

// Get returns the reason, or nil.
func (r *Reason) Get() error {
	if p := r.err.Load(); p != nil {
		return *p
	}
	return nil
}
