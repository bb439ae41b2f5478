package claims

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// Authority decides ownership. It is implemented by etcd.
type Authority interface {
	CreateOwner(ctx context.Context, c ownership.Cliente, lease int64, p ownership.Process) (int64, error)
	// OwnerRevision returns the create revision of the ownership key, or 0 if there is none, and whether the key is
	// attached to the lease.
	OwnerRevision(ctx context.Context, c ownership.Cliente, lease int64) (revision int64, mine bool, err error)
	DeleteOwner(ctx context.Context, c ownership.Cliente, revision int64) error
}

// Fences enforces ownership. It is implemented by the store.
type Fences interface {
	// Raise raises the fence to the token and waits until no former owner can run. It calls onWait before each pause of that
	// wait. It returns ownership.ErrFenced if the fence is not smaller than the token.
	Raise(ctx context.Context, c ownership.Cliente, t ownership.Token, onWait func()) error
	// Swap moves the fence of a running session from its old token to a new one.
	Swap(ctx context.Context, c ownership.Cliente, old, t ownership.Token) error
	// MarkStopped records that the session under the token has ended, for a successor that waits for it.
	MarkStopped(ctx context.Context, c ownership.Cliente, t ownership.Token) error
	// DeleteUnpaired deletes the stored data of an account that was never paired, except the fence, if the fence is at
	// the token.
	DeleteUnpaired(ctx context.Context, c ownership.Cliente, t ownership.Token) error
	// Erase deletes the stored data of an account that an operator has deleted, under the same condition.
	Erase(ctx context.Context, c ownership.Cliente, t ownership.Token) error
}

// Session is a running session of an account.
type Session interface {
	account.Session // methods for API requests, which the keeper doesn't use

	// Paired reports whether the account is known to have credentials.
	Paired() bool
	// Unpaired reports whether the account is known to have no credentials and waits to be linked.
	Unpaired() bool
	// Linking reports whether the user is in a linking step that takes time, such as signing with a passkey.
	Linking() bool
	// Halted reports whether the account was stopped by a command, and no other command is running.
	Halted() bool
	// HasOwnProxy reports whether the account reaches WhatsApp through its own proxy.
	HasOwnProxy() bool
	Stop(cause error)
	// AfterDone calls f in another goroutine when the session has fully ended.
	AfterDone(f func())
	// Err returns why the session ended.
	Err() error
}

// Config holds the dependencies and settings of a Keeper.
type Config struct {
	Timing    ownership.Timing
	Process   ownership.Process // this process
	StartRate int               // sessions started per second; 0: no limit

	Authority Authority
	Fences    Fences
	Start     func(hold *ownership.Hold) Session // starts the session of an acquired account

	// MaxAccounts limits the accounts kept at a time; 0 means no limit. Full is the error for requests beyond that
	// limit: ErrFull, wrapped with advice for the operator.
	MaxAccounts int
	Full        error

	// MaxUnpaired limits the accounts that are not known to be paired; 0 means no limit. Such an account is released if
	// it gets no request for UnpairedIdle; 0 means three minutes.
	MaxUnpaired  int
	UnpairedIdle time.Duration
	// IsPaired looks in the store for the account's credentials. It is called only when MaxUnpaired is reached.
	IsPaired func(ctx context.Context, c ownership.Cliente) (bool, error)

	// Random returns the jitter for an account's place in the queue and its pause after a failure. Nil means random values.
	Random func(c ownership.Cliente) uint64

	Changed  *notify.Change // signaled whenever the set of owned accounts changes
	Registry prometheus.Registerer
	Log      *slog.Logger
}
