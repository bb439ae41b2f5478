package ownership

// An Event is an input of Machine.Step.
type Event interface{ event() }

type (
	// Acquire asks for the account to be owned here, in the given generation of the cluster.
	Acquire struct{ Generation int64 }
	// Created reports that the key exists under our lease with this create revision.
	Created struct{ Revision int64 }
	// Taken reports that the key belongs to another process or another lease.
	Taken struct{}
	// Stray reports a key under our lease that has no session, because its creation reached etcd after it was read back
	// as absent. The key is deleted (rule 6).
	Stray struct{ Revision int64 }
	// Absent reports that the key was read back and doesn't exist.
	Absent struct{}
	// CreateFailed reports that the key was definitely not created.
	CreateFailed struct{ Cause error }
	// CreateUnknown reports that the request to create the key, or to read it back, got no response.
	CreateUnknown struct{}
	// Raised reports that the fence is at our token and no former owner is still running.
	Raised struct{}
	// RaiseFailed reports that the fence belongs to a newer owner (ErrFenced) or that the store didn't respond.
	RaiseFailed struct{ Cause error }
	// Reattached reports that the running session has a new key under a new lease, and that the fence is at Token.
	Reattached struct{ Token Token }
	// Release asks for the account to be released.
	Release struct{ Cause error }
	// LeaseLost reports that the key's lease has expired.
	LeaseLost struct{}
	// SessionEnded reports that the session's socket is closed and its transactions have finished.
	SessionEnded struct{ Cause error }
	// Deleted reports that the key with our token is known to be gone.
	Deleted struct{}
	// DeleteUnknown reports that the delete got no response or could not be sent.
	DeleteUnknown struct{}
)

func (Acquire) event()       {}
func (Created) event()       {}
func (Taken) event()         {}
func (Stray) event()         {}
func (Absent) event()        {}
func (CreateFailed) event()  {}
func (CreateUnknown) event() {}
func (Raised) event()        {}
func (RaiseFailed) event()   {}
func (Reattached) event()    {}
func (Release) event()       {}
func (LeaseLost) event()     {}
func (SessionEnded) event()  {}
func (Deleted) event()       {}
func (DeleteUnknown) event() {}

// An Effect is work that Machine.Step asks its caller to run. The caller reports the outcome as an Event.
type Effect interface{ effect() }

type (
	// CreateKey creates owners/<cliente> if it is absent. The outcome is Created, Taken, CreateFailed or CreateUnknown.
	CreateKey struct{}
	// ReadKey reads the key back, after Timing.Retry if Again is set. The outcome is Created, Taken, Absent or
	// CreateUnknown.
	ReadKey struct{ Again bool }
	// RaiseFence raises the fence to Token and waits until no former owner can be running. The outcome is Raised or
	// RaiseFailed.
	RaiseFence struct{ Token Token }
	// StartSession starts the session under Token. SessionEnded follows when the session ends.
	StartSession struct{ Token Token }
	// StopSession stops the session. It has no outcome of its own: StartSession's SessionEnded follows.
	StopSession struct{ Cause error }
	// DeleteKey deletes the key if its create revision is Revision, after Timing.Retry if Again is set. The outcome is
	// Deleted or DeleteUnknown.
	DeleteKey struct {
		Revision int64
		Again    bool
	}
	// Forget reports that the machine is Free, and passes Cause to waiting requests. It has no outcome.
	Forget struct{ Cause error }
)

func (CreateKey) effect()    {}
func (ReadKey) effect()      {}
func (RaiseFence) effect()   {}
func (StartSession) effect() {}
func (StopSession) effect()  {}
func (DeleteKey) effect()    {}
func (Forget) effect()       {}
