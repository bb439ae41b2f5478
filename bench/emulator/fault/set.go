package fault

import (
	"slices"
	"time"
)

// Set holds the active faults. It is not safe for concurrent use.
type Set struct{ active []*Active }

// Active is a fault that is in effect.
type Active struct {
	Fault
	until time.Time   // zero if the fault lasts until cleared
	timer *time.Timer // nil if until is zero
	left  int         // remaining uses, if Count is set
	seen  int         // matches so far, for Every

	started map[string]int // new chats by phone number, for the quota fault
}

// Add activates a fault, unless it is a one-time fault. If the fault has a duration, ended is called in another
// goroutine when it expires.
func (b *Set) Add(f Fault, ended func(*Active)) {
	if !f.persistent() {
		return
	}
	a := &Active{Fault: f, left: f.Count}
	if f.ForMS > 0 {
		d := time.Duration(f.ForMS) * time.Millisecond
		a.until = time.Now().Add(d)
		a.timer = time.AfterFunc(d, func() { ended(a) })
	}
	b.active = append(b.active, a)
}

// Find returns the active fault of a kind for a number, or nil. An empty number matches only faults for Everyone.
func (b *Set) Find(kind, number string) *Active {
	return b.find(number, func(f *Fault) bool { return f.Kind == kind })
}

// Forbids reports whether the forbid fault applies to a client's IP address.
func (b *Set) Forbids(source string) bool {
	return b.find(Everyone, func(f *Fault) bool { return f.Kind == Forbid && f.Source == source }) != nil
}

func (b *Set) find(number string, match func(*Fault) bool) *Active {
	for _, a := range b.active {
		if match(&a.Fault) && (a.Number == Everyone || a.Number == number) && (a.until.IsZero() || time.Now().Before(a.until)) {
			return a
		}
	}
	return nil
}

// Use is like Find, but also counts one use. last reports that the fault is used up, and the caller must then remove
// it. Use returns nil for the matches that Every skips.
func (b *Set) Use(kind, number string) (a *Active, last bool) {
	return b.Find(kind, number).use()
}

// UseIQ is like Use for a query, given its namespace and the tag of its first child.
func (b *Set) UseIQ(number, xmlns, tag string) (a *Active, last bool) {
	return b.find(number, func(f *Fault) bool { return f.Kind == IQ && f.XMLNS == xmlns && (f.Tag == "" || f.Tag == tag) }).use()
}

func (a *Active) use() (_ *Active, last bool) {
	if a == nil {
		return nil, false
	}
	if a.seen++; a.Every > 1 && a.seen%a.Every != 0 {
		return nil, false
	}
	if a.Count == 0 {
		return a, false
	}
	a.left--
	return a, a.left == 0
}

// Remove removes and returns the matching faults.
func (b *Set) Remove(match func(*Active) bool) (removed []*Active) {
	b.active = slices.DeleteFunc(b.active, func(a *Active) bool {
		if !match(a) {
			return false
		}
		if a.timer != nil {
			a.timer.Stop()
		}
		removed = append(removed, a)
		return true
	})
	return removed
}

// List returns the active faults, oldest first.
func (b *Set) List() []Fault {
	out := []Fault{}
	for _, a := range b.active {
		out = append(out, a.Fault)
	}
	return out
}
