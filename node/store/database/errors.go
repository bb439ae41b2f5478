package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// LogFailure logs a failed statement, at most once per failureLogInterval. If the database is merely overloaded, under_way is
// high: most of those statements wait for a connection.
func (db *Client) LogFailure(c ownership.Cliente, err error) {
	db.failureLog.Do(func() {
		attributes := []any{"cliente", c, "store", db.Pool.Address, "err", err}
		if db.HasWritableCTEs() { // on SQLite, statements queue before they get a connection
			attributes = append(attributes, "under_way", db.RawDB.Stats().OpenConnections)
		}
		db.Logger.Warn("database statement failed; the caller will retry", attributes...)
	})
}

// WrapError adds the sentinel for the class of a database error:
//
//   - Unavailable, such as no connection or a full disk: account.ErrStoreUnavailable. The connection to WhatsApp ends.
//   - BadValue, such as a text too long for an index: account.ErrValueRejected. The value is skipped, and the account
//     continues.
//   - Conflict, such as a deadlock: account.ErrStoreUnavailable, once the retries are used up.
//   - Unexpected: account.ErrStoreFailed, which is handled like an unavailable database but reported differently.
//
// It returns the errors of package ownership unchanged, and also sql.ErrNoRows, because a contact may refer to a
// message that was never sent.
func (db *Client) WrapError(err error) error {
	for _, known := range []error{nil, sql.ErrNoRows, account.ErrStoreUnavailable, account.ErrValueRejected, account.ErrCorrupt,
		account.ErrDeleted, account.ErrTooManyWebhooks, account.ErrUpgradeIncomplete, account.ErrRollbackKept,
		ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrReleased, ownership.ErrHandedOver, ownership.ErrNotOwner,
		ownership.ErrDraining, context.Canceled} {
		if errors.Is(err, known) {
			return err
		}
	}
	return db.wrapByClass(err)
}

// wrapByClass adds the sentinel for the error's class.
func (db *Client) wrapByClass(err error) error {
	if isDamage(err) && !db.damaged.Swap(true) {
		db.Logger.Error("the database is damaged", "store", db.Pool.Address, "err", Explain(err))
	}

	sentinel := account.ErrStoreFailed
	switch Classify(err) {
	case Unavailable, Conflict:
		sentinel = account.ErrStoreUnavailable
	case BadValue:
		sentinel = account.ErrValueRejected
	}
	return fmt.Errorf("%w: %w", sentinel, Explain(err))
}

// IsDamaged reports whether any statement has found the SQLite file damaged. Later successes don't change that, because they only show
// that other pages are intact.
func (db *Client) IsDamaged() bool { return db.damaged.Load() }

// IgnoreRejected returns nil for account.ErrValueRejected, and err otherwise. It is for values that an account can do
// without.
func IgnoreRejected(err error) error {
	if errors.Is(err, account.ErrValueRejected) {
		return nil
	}
	return err
}

// PutSkippingRejected stores a list with put, and bisects it to skip the values that the database rejects. It is for
// values from other people, which must not block the rest.
func PutSkippingRejected[T any](list []T, put func([]T) error) error {
	err := put(list)
	if len(list) < 2 || !errors.Is(err, account.ErrValueRejected) {
		return IgnoreRejected(err)
	}
	half := len(list) / 2
	return errors.Join(PutSkippingRejected(list[:half], put), PutSkippingRejected(list[half:], put))
}

// LogRejected logs and counts a value that the database rejects. A message or name is not stored as received, but the
// account keeps running.
func (db *Client) LogRejected(c ownership.Cliente, err error) {
	if db.OnRejected != nil {
		db.OnRejected()
	}
	db.rejectionLog.Do(func() {
		db.Logger.Error("database rejected a value from WhatsApp; skipping it",
			"cliente", c, "store", db.Pool.Address, "err", err)
	})
}
