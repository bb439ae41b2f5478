package ownership

import "errors"

var (
	// ErrInvalidCliente means that an account ID is not a decimal integer from 1 to MaxCliente.
	ErrInvalidCliente = errors.New("the ID must be a positive integer, up to 9007199254740991")
	// ErrNotOwner means that this process does not own the account.
	ErrNotOwner = errors.New("not the owner")
	// ErrFenced means that the store holds a higher token, so the account has a newer owner. Code that detects this
	// ends the Hold before it returns the error (rule 12).
	ErrFenced = errors.New("fenced: a newer owner has taken over the account")
	// ErrLeaseLost means that the node's lease expired without a renewal.
	ErrLeaseLost = errors.New("lease lost")
	// ErrReleased means that this node released the account.
	ErrReleased = errors.New("ownership released")
	// ErrHandedOver means that this node released the account so that another node can run it.
	ErrHandedOver = errors.New("handed over to another node")
	// ErrDraining means that the node is draining and acquires no accounts.
	ErrDraining = errors.New("node is draining")
	// ErrTaken means that the ownership key exists under another lease or for another process.
	ErrTaken = errors.New("the account has another owner")
	// ErrRefused means that etcd rejected a request and an immediate retry won't help. The wrapping error describes the
	// remedy.
	ErrRefused = errors.New("etcd rejected the request")
	// ErrUnknownOutcome means that a request was sent but no response arrived. It may have taken effect, so the caller
	// must read the result back.
	ErrUnknownOutcome = errors.New("outcome unknown")
)
