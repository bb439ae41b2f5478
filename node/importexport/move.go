package importexport

import (
	"fmt"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
)

// Move identifies the import or export of one account.
type Move struct {
	Cliente ownership.Cliente
	JID     types.JID // the device's JID
	Place   string    // the other gateway's database, without a password
	Run     string    // identifies the command; an earlier command that is still running then fails
}

// Stage is the progress of a Move. It is stored, so that repeating a command can finish an interrupted move.
type Stage string

const (
	None      Stage = ""          // not started
	Copying   Stage = "copying"   // import: some rows may be missing here
	Stored    Stage = "stored"    // import: all rows are here, and the other gateway may still have them
	Started   Stage = "started"   // import: the account may run here, but no node has owned it yet
	Here      Stage = "here"      // the account belongs to this gateway and has run here
	Exporting Stage = "exporting" // export: the account is stopped here, and the other gateway may have it
	Exported  Stage = "exported"  // export: the other gateway has the account
)

// RejectedError explains why an account can't be moved, and what to do about it. Nothing was changed.
type RejectedError struct{ Reason string }

func (r *RejectedError) Error() string { return r.Reason }

// Rejectf returns a RejectedError with a formatted reason.
func Rejectf(format string, args ...any) error { return &RejectedError{fmt.Sprintf(format, args...)} }
