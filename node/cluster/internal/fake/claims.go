package fake

import (
	"context"
	"sync"
	"sync/atomic"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Etcd is an in-memory claims.Authority that can lose responses.
type Etcd struct {
	Mu        sync.Mutex
	Revision  int64
	Keys      map[ownership.Cliente]Key
	LoseReply int // number of upcoming writes whose response is lost
	createErr error
	Creates   int64         // calls of CreateOwner
	cut       bool          // requests hang
	Stuck     chan struct{} // receives a value for each hanging request, if it has room
}

// Key is an ownership key.
type Key struct{ Lease, Revision int64 }

func (f *Etcd) reply() error {
	if f.LoseReply > 0 {
		f.LoseReply--
		return ownership.ErrUnknownOutcome
	}
	return nil
}

// wait blocks until ctx ends if etcd is cut off.
func (f *Etcd) wait(ctx context.Context) error {
	f.Mu.Lock()
	cut := f.cut
	f.Mu.Unlock()
	if !cut {
		return nil
	}
	select {
	case f.Stuck <- struct{}{}:
	default:
	}
	<-ctx.Done()
	return ownership.ErrUnknownOutcome
}

// SetCut makes requests hang until their context ends, or work again.
func (f *Etcd) SetCut(cut bool) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.cut = cut
}

func (f *Etcd) CreateOwner(ctx context.Context, c ownership.Cliente, lease int64, _ ownership.Process) (int64, error) {
	if err := f.wait(ctx); err != nil {
		return 0, err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.Creates++
	if f.createErr != nil {
		return 0, f.createErr
	}
	if k, ok := f.Keys[c]; ok {
		if k.Lease == lease {
			return k.Revision, f.reply()
		}
		return 0, ownership.ErrTaken
	}
	f.Revision++
	f.Keys[c] = Key{lease, f.Revision}
	return f.Revision, f.reply()
}

func (f *Etcd) OwnerRevision(ctx context.Context, c ownership.Cliente, lease int64) (int64, bool, error) {
	if err := f.wait(ctx); err != nil {
		return 0, false, err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	k := f.Keys[c]
	return k.Revision, k.Lease == lease, nil
}

func (f *Etcd) DeleteOwner(ctx context.Context, c ownership.Cliente, revision int64) error {
	if err := f.wait(ctx); err != nil {
		return err
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if f.Keys[c].Revision == revision {
		delete(f.Keys, c)
	}
	return f.reply()
}

// SetCreateError makes CreateOwner fail with err, or work again if err is nil.
func (f *Etcd) SetCreateError(err error) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.createErr = err
}

// HasKey reports whether the account has an ownership key.
func (f *Etcd) HasKey(c ownership.Cliente) bool {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	_, ok := f.Keys[c]
	return ok
}

// Fences is an in-memory claims.Fences that records its calls.
type Fences struct {
	Err             error // returned by Raise
	Mu              sync.Mutex
	SwapErr         error                                 // returned by Swap; Mu guards it and the fields below
	Tokens          map[ownership.Cliente]ownership.Token // as last swapped
	Ended           map[ownership.Cliente]ownership.Token
	DeletedUnpaired []ownership.Cliente
	Erased          []ownership.Cliente
}

func (f *Fences) Raise(context.Context, ownership.Cliente, ownership.Token, func()) error {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	return f.Err
}

func (f *Fences) Fail(err error) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.Err = err
}

func (f *Fences) Swap(_ context.Context, c ownership.Cliente, _, t ownership.Token) error {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if f.SwapErr != nil {
		return f.SwapErr
	}
	if f.Tokens == nil {
		f.Tokens = make(map[ownership.Cliente]ownership.Token)
	}
	f.Tokens[c] = t
	return nil
}

// Erase records that the account was erased.
func (f *Fences) Erase(_ context.Context, c ownership.Cliente, _ ownership.Token) error {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.Erased = append(f.Erased, c)
	return nil
}

func (f *Fences) DeleteUnpaired(_ context.Context, c ownership.Cliente, _ ownership.Token) error {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	f.DeletedUnpaired = append(f.DeletedUnpaired, c)
	return nil
}

func (f *Fences) MarkStopped(_ context.Context, c ownership.Cliente, t ownership.Token) error {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if f.Ended == nil {
		f.Ended = make(map[ownership.Cliente]ownership.Token)
	}
	f.Ended[c] = t
	return nil
}

// Sessions starts fake sessions. They end when they are stopped, unless Stuck is set.
type Sessions struct {
	Mu      sync.Mutex
	Started []*Session
	Stuck   bool
}

func (f *Sessions) Start(hold *ownership.Hold) *Session {
	s := &Session{Hold: hold, Done: make(chan struct{}), stuck: f.Stuck}
	f.Mu.Lock()
	f.Started = append(f.Started, s)
	f.Mu.Unlock()
	return s
}

func (f *Sessions) Count() int {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	return len(f.Started)
}

// Session is a claims.Session whose state the test sets.
type Session struct {
	account.Session
	Hold      *ownership.Hold
	stuck     bool
	State     atomic.Value // account.State
	Linked    atomic.Bool
	IsLinking atomic.Bool // returned by Linking
	IsHalted  atomic.Bool // returned by Halted
	OwnProxy  atomic.Bool // returned by HasOwnProxy

	once sync.Once
	Done chan struct{}
	err  error
}

func (s *Session) End(err error) { s.once.Do(func() { s.err = err; close(s.Done) }) }
func (s *Session) Snapshot() account.Snapshot {
	state, _ := s.State.Load().(account.State)
	return account.Snapshot{State: state}
}
func (s *Session) Wake()        {}
func (s *Session) Paired() bool { return s.Linked.Load() }

// Unpaired reports whether the session shows a QR code.
func (s *Session) Unpaired() bool { return s.Snapshot().State == account.QRRequired }

func (s *Session) Linking() bool { return s.IsLinking.Load() }
func (s *Session) Halted() bool  { return s.IsHalted.Load() }

// HasOwnProxy returns OwnProxy.
func (s *Session) HasOwnProxy() bool { return s.OwnProxy.Load() }
func (s *Session) Stop(cause error) {
	if !s.stuck {
		s.End(cause)
	}
}
func (s *Session) AfterDone(f func()) { go func() { <-s.Done; f() }() }
func (s *Session) Err() error         { return s.err }

func (f *Sessions) At(i int) *Session {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	return f.Started[i]
}
