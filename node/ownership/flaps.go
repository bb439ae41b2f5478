package ownership

import "time"

// flapLimit is the number of lost leases within FlapWindow at which a node pauses.
const flapLimit = 3

// Flaps keeps a node that repeatedly loses its lease from acquiring accounts only to drop them again (rule 8). After
// the third loss within FlapWindow the node pauses for FlapUnit, and each further loss doubles the pause. Use NewFlaps
// to create one.
type Flaps struct {
	timing Timing
	losses []time.Time // within the window, oldest first
	until  time.Time
}

// NewFlaps returns a Flaps with no recorded losses.
func NewFlaps(t Timing) *Flaps { return &Flaps{timing: t} }

// RecordLoss records that a lease was lost at now.
func (f *Flaps) RecordLoss(now time.Time) {
	f.losses = append(f.losses, now)
	for now.Sub(f.losses[0]) > f.timing.FlapWindow {
		f.losses = f.losses[1:]
	}
	if k := len(f.losses) - flapLimit; k >= 0 {
		f.until = now.Add(f.timing.FlapUnit << min(k, 10))
	}
}

// EndPause ends the current pause. The losses still count, so another one starts the next pause.
func (f *Flaps) EndPause() { f.until = time.Time{} }

// CanAcquire reports whether the node may acquire accounts at now.
func (f *Flaps) CanAcquire(now time.Time) bool { return !now.Before(f.until) }

// Until returns the end of the last pause.
func (f *Flaps) Until() time.Time { return f.until }
