package ownership

// Phase is the state of one account in this process.
type Phase uint8

const (
	Free     Phase = iota // not owned here, as far as we know
	Creating              // the key is being created
	Reading               // the outcome of the creation is unknown; the key is being read back
	Raising               // the key is ours; the fence is being raised to its token
	Running               // owned: the session runs
	Ending                // the session is being stopped
	Deleting              // the session has ended; the key is being deleted
)

func (p Phase) String() string {
	return [...]string{"free", "creating", "reading", "raising", "running", "ending", "deleting"}[p]
}

// Acquiring reports whether the phase lies between Free and Running.
func (p Phase) Acquiring() bool { return p == Creating || p == Reading || p == Raising }

// Machine takes one account from Free to Running and back. Each call of Step takes an Event and returns the Effects to
// run, whose outcomes are the next Events.
//
// Transitions:
//
//	Free     --Acquire--> Creating; --Stray--> Deleting
//	Creating --Created--> Raising; --Taken, CreateFailed--> Free; --CreateUnknown--> Reading
//	Reading  --Created--> Raising; --Taken, Absent--> Free; --CreateUnknown--> Reading
//	Raising  --Raised--> Running; --RaiseFailed--> Deleting
//	Running  --Release--> Ending; --SessionEnded--> Deleting; --Reattached--> Running
//	Ending   --SessionEnded--> Deleting; --Reattached--> Ending
//	Deleting --Deleted--> Free; --DeleteUnknown--> Deleting
//
// A Release or LeaseLost that arrives while a request is in flight takes effect when the request returns. After
// LeaseLost the key disappears with its lease, so the machine goes to Free without deleting it. A running session must
// still end first.
//
// Reattached moves a running account to a new key (rule 5). That happens when the session ran on heartbeats while etcd
// ended its lease.
//
// Invariants:
//   - A session starts only after the key was created under the current lease, and then the fence was raised to that
//     key's token.
//   - The key is deleted only after the session has ended, and only by its create revision.
//   - Deleting leads to Free only when the delete is confirmed or the lease is gone, so an account is never acquired
//     while the outcome of its release is unknown.
//   - At most one Effect is in flight, except that StopSession overlaps StartSession.
type Machine struct {
	phase        Phase
	generation   int64
	token        Token
	releaseCause error // why the account is being released; nil if it isn't
	leaseLost    bool  // the key's lease has expired
}

// Phase returns the current phase.
func (m *Machine) Phase() Phase { return m.phase }

// Token returns the token of our key, or the zero Token if we have none.
func (m *Machine) Token() Token { return m.token }

// Step applies an event and returns the effects to run. It ignores an event that has no meaning in the current phase.
func (m *Machine) Step(e Event) []Effect {
	switch e := e.(type) {
	case LeaseLost:
		return m.leave(ErrLeaseLost, true)
	case Release:
		return m.leave(e.Cause, false)
	}
	switch m.phase {
	case Free:
		switch e := e.(type) {
		case Acquire:
			*m = Machine{phase: Creating, generation: e.Generation}
			return []Effect{CreateKey{}}
		case Stray:
			*m = Machine{token: Token{Revision: e.Revision}, releaseCause: ErrReleased}
			return m.delete()
		}
	case Creating, Reading:
		switch e := e.(type) {
		case Created:
			return m.created(e.Revision)
		case Taken:
			return m.free(ErrNotOwner)
		case Absent:
			// The creation may still reach etcd after this read. The key is then a stray, which the reconciler finds
			// and deletes (rule 6).
			return m.free(ErrUnknownOutcome)
		case CreateFailed:
			return m.free(e.Cause)
		case CreateUnknown:
			if m.leaseLost {
				return m.free(ErrLeaseLost)
			}
			again := m.phase == Reading
			m.phase = Reading
			return []Effect{ReadKey{Again: again}}
		}
	case Raising:
		switch e := e.(type) {
		case Raised:
			if m.releaseCause != nil {
				return m.delete()
			}
			// Raised implies that the takeover delay (rule 3c) is over.
			m.phase = Running
			return []Effect{StartSession{Token: m.token}}
		case RaiseFailed:
			if m.releaseCause == nil {
				m.releaseCause = e.Cause
			}
			return m.delete()
		}
	case Running, Ending:
		switch e := e.(type) {
		case SessionEnded:
			if m.releaseCause == nil {
				m.releaseCause = e.Cause
			}
			return m.delete()
		case Reattached:
			m.token, m.leaseLost = e.Token, false
		}
	case Deleting:
		switch e.(type) {
		case Deleted:
			return m.free(m.releaseCause)
		case DeleteUnknown:
			if m.leaseLost {
				return m.free(m.releaseCause)
			}
			return []Effect{DeleteKey{Revision: m.token.Revision, Again: true}}
		}
	}
	return nil
}

// leave handles Release and LeaseLost in any phase.
func (m *Machine) leave(cause error, lost bool) []Effect {
	if m.phase == Free {
		return nil
	}
	m.leaseLost = m.leaseLost || lost
	if m.releaseCause == nil {
		m.releaseCause = cause
	}
	if m.phase == Running {
		m.phase = Ending
		return []Effect{StopSession{Cause: m.releaseCause}}
	}
	return nil
}

// created continues after our key is known to exist.
func (m *Machine) created(revision int64) []Effect {
	m.token = Token{Generation: m.generation, Revision: revision}
	if m.releaseCause != nil {
		return m.delete()
	}
	m.phase = Raising
	return []Effect{RaiseFence{Token: m.token}}
}

// delete deletes the key, unless it has disappeared with its lease.
func (m *Machine) delete() []Effect {
	if m.leaseLost {
		return m.free(m.releaseCause)
	}
	m.phase = Deleting
	return []Effect{DeleteKey{Revision: m.token.Revision}}
}

func (m *Machine) free(cause error) []Effect {
	if m.releaseCause != nil {
		cause = m.releaseCause
	}
	*m = Machine{}
	return []Effect{Forget{Cause: cause}}
}
