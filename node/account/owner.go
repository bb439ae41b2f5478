package account

import (
	"time"

	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// OwnerLocation describes which node owns an account and which node should own it, as far as this node knows.
type OwnerLocation struct {
	Owner            string // the owner's node name; empty if the account has no owner
	Address          string // the address of the owner's peer port
	Epoch            ownership.Token
	Mine             bool   // this node owns the account, or is acquiring or releasing it
	Placement        string // the node that should try to acquire the account first
	PlacementAddress string
	PlacementMine    bool
}

// UnavailableError means that this node can't start an account's session and that waiting won't help. The request had no
// effect, and the router rejects it immediately.
type UnavailableError struct {
	Code       *codes.Code
	RetryAfter time.Duration
}

func (e *UnavailableError) Error() string { return e.Code.Text }
