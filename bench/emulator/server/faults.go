package server

import (
	"fmt"
	"slices"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
)

// SetFault injects a fault. It may replace an earlier one; see fault.Fault.Replaces.
func (s *Server) SetFault(f fault.Fault) error {
	f.Number = normalizeNumber(f.Number)
	if f.Number == "" && (f.Kind == fault.Lookup || f.Kind == fault.Media || f.Kind == fault.Forbid) {
		f.Number = fault.Everyone
	}
	if err := f.Validate(); err != nil {
		return fmt.Errorf("%w: %w", ErrBadInput, err)
	}
	if f.Number == "" {
		return fmt.Errorf("%w: number is missing: a phone's, or \"*\"", ErrBadInput)
	}
	if f.Number != fault.Everyone {
		if err := checkNumber(f.Number); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return ErrClosed
	}
	if _, ok := s.accounts[f.Number]; !ok && f.Number != fault.Everyone {
		return fmt.Errorf("%w: phone %s", ErrNotFound, f.Number)
	}
	s.referee.Record(referee.Event{Kind: referee.KindFault, Number: f.Number, Detail: "set " + f.Kind})
	s.log.Info("fault set", "kind", f.Kind, "number", f.Number, "for_ms", f.ForMS)
	s.removeFaultsLocked(func(a *fault.Active) bool { return f.Replaces(a.Fault) })
	s.faults.Add(f, s.endFault)
	switch f.Kind {
	case fault.Drop, fault.Ban:
		s.dropNumberLocked(f.Number)
	case fault.Away:
		s.applyAwayLocked()
	case fault.Media:
		if f.Effect == fault.Expire {
			s.media.Expire()
		}
	case fault.StreamError:
		if f.At == fault.AtNow || f.At == "" {
			s.breakStreamsLocked(f)
		}
	}
	return nil
}

// ClearFaults removes all faults.
func (s *Server) ClearFaults() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.removeFaultsLocked(func(*fault.Active) bool { return true })
	s.referee.Record(referee.Event{Kind: referee.KindFault, Number: fault.Everyone, Detail: "cleared"})
}

// Faults returns the active faults.
func (s *Server) Faults() []fault.Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.faults.List()
}

// endFault removes a fault that has expired.
func (s *Server) endFault(a *fault.Active) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.removeFaultsLocked(func(other *fault.Active) bool { return other == a })) > 0 {
		s.referee.Record(referee.Event{Kind: referee.KindFault, Number: a.Number, Detail: "ended " + a.Kind})
	}
}

// removeFaultsLocked removes the matching faults and resumes the work that they suspended.
func (s *Server) removeFaultsLocked(match func(*fault.Active) bool) []*fault.Active {
	removed := s.faults.Remove(match)
	if slices.ContainsFunc(removed, func(a *fault.Active) bool { return a.Kind == fault.Away }) {
		s.applyAwayLocked()
	}
	if slices.ContainsFunc(removed, func(a *fault.Active) bool { return a.Kind == fault.Deaf || a.Kind == fault.Hold }) {
		s.sendWithheldLocked()
	}
	return removed
}

// useFaultLocked returns the active fault of a kind for a number, or nil, and counts one use.
func (s *Server) useFaultLocked(kind, number string) *fault.Active {
	return s.retireIfLastLocked(s.faults.Use(kind, number))
}

// retireIfLastLocked removes the fault if this was its last use. It returns a.
func (s *Server) retireIfLastLocked(a *fault.Active, last bool) *fault.Active {
	if last {
		s.removeFaultsLocked(func(other *fault.Active) bool { return other == a })
		s.referee.Record(referee.Event{Kind: referee.KindFault, Number: a.Number, Detail: "used up " + a.Kind})
	}
	return a
}
