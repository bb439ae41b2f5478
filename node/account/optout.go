package account

import (
	"time"

	"session-manager/node/codes"
)

// ErrOptedOut means that a message was not sent because its recipient is on the account's opt-out list.
var ErrOptedOut = codes.RecipientOptedOut.New("the recipient has opted out")

// OptOutSource says how a person came to be added to the opt-out list, or removed from it.
type OptOutSource string

// The sources of changes to the opt-out list.
const (
	OptOutByKeyword OptOutSource = "keyword"
	OptOutByAPI     OptOutSource = "api"
)

// OptOut is an entry of an account's opt-out list. At least one of Phone and LID is set.
type OptOut struct {
	Phone     string // digits
	LID       string // digits
	Source    OptOutSource
	CreatedAt time.Time
}

// ImportedOptOut is a person's entry after an import.
type ImportedOptOut struct {
	OptOut
	IsNew bool // the person wasn't listed before
}
