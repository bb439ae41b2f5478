package account

import (
	"time"

	"session-manager/node/codes"
)

// ErrStorageFull means that an account's undelivered events and unfinished outbox items have reached --account-storage. Nothing was sent
// or queued.
var ErrStorageFull = codes.AccountStorageFull.New("the account has reached its storage limit")

// Storage is how much an account stores in the database.
type Storage struct {
	Used       int64     // bytes
	Limit      int64     // bytes; 0 means unlimited
	Full       bool      // sends and new outbox items fail with ErrStorageFull
	MeasuredAt time.Time // zero if Used isn't known yet
}
