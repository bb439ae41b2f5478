package importexport

import (
	"fmt"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
)

// Move is the way of one account from another gateway to a cliente, or back.
type Move struct {
	Cliente ownership.Cliente
	JID     types.JID // of the device
	Place   string    // the other gateway's database, without a password
	Run     string    // identifies the command; an earlier one that still runs fails
}

// Stage is how far a Move has come. The store keeps it, so that the same command can finish what a dead one began.
type Stage string

const (
	None      Stage = ""          // nothing was begun
	Copying   Stage = "copying"   // an import; rows may be missing here
	Stored    Stage = "stored"    // an import; all rows are here, and the other gateway may still have them
	Started   Stage = "started"   // the account may run here, but no node has taken it yet
	Here      Stage = "here"      // the account is the cliente's, and has run here
	Exporting Stage = "exporting" // an export; the account is stopped here, and the other gateway may have it
	Exported  Stage = "exported"  // the other gateway has the account
)

// Refusal says why an account can't be moved, and what to do about it. Nothing was changed.
type Refusal struct{ Reason string }

func (r *Refusal) Error() string { return r.Reason }

// Refuse returns a Refusal.
func Refuse(format string, args ...any) error { return &Refusal{fmt.Sprintf(format, args...)} }
