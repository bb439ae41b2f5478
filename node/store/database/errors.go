package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// LogFailure logs a failed statement, at most once per failureEvery. If the database is merely overloaded, under_way is
// high: most of those statements wait for a connection.
func (db *Client) LogFailure(c ownership.Cliente, err error) {
	db.failureLog.Do(func() {
		attributes := []any{"cliente", c, "store", db.Pool.Address, "err", err}
		if db.HasWritableCTEs() { // on SQLite, statements queue before they get a connection
			attributes = append(attributes, "under_way", db.RawDB.Stats().OpenConnections)
		}
		db.Logger.Warn("the credential store did not carry out a statement, the caller is to try again", attributes...)
	})
}

// The class of a database error (FaultOf) decides what happens:
//
//	class     | for example                               | what happens
//	----------|-------------------------------------------|---------------------------------------------------
//	Away      | no connection, disk full, read-only       | ErrStoreUnavailable: the connection to WhatsApp ends
//	Value     | a text that is too long for an index      | ErrValueRefused: the value is skipped, all else continues
//	Conflict  | a deadlock                                | the transaction is retried
//	Unforeseen| anything else                             | ErrStoreFailed: treated like Away, but reported differently

// WrapError adds the matching sentinel to a database error. It returns errors of package ownership unchanged, and
// sql.ErrNoRows, too: a contact may refer to a message that was never sent.
func (db *Client) WrapError(err error) error {
	for _, known := range []error{nil, sql.ErrNoRows, account.ErrStoreUnavailable, account.ErrValueRefused, account.ErrCorrupt,
		account.ErrDeleted,
		ownership.ErrFenced, ownership.ErrLeaseLost, ownership.ErrReleased, ownership.ErrHandedOver, ownership.ErrNotOwner,
		ownership.ErrDraining, context.Canceled} {
		if errors.Is(err, known) {
			return err
		}
	}
	return db.classify(err)
}

// classify adds the sentinel for the error's class.
func (db *Client) classify(err error) error {
	sentinel := account.ErrStoreFailed
	switch FaultOf(err) {
	case Away, Conflict:
		sentinel = account.ErrStoreUnavailable
	case Value:
		sentinel = account.ErrValueRefused
	}
	return fmt.Errorf("%w: %w", sentinel, Explain(err))
}

// IgnoreRejected ignores ErrValueRefused, for values that an account can do without.
func IgnoreRejected(err error) error {
	if errors.Is(err, account.ErrValueRefused) {
		return nil
	}
	return err
}

// PutSkippingRejected stores a list with put, and skips the values that the database refuses: they come from other people.
func PutSkippingRejected[T any](list []T, put func([]T) error) error {
	err := put(list)
	if len(list) < 2 || !errors.Is(err, account.ErrValueRefused) {
		return IgnoreRejected(err)
	}
	half := len(list) / 2
	return errors.Join(PutSkippingRejected(list[:half], put), PutSkippingRejected(list[half:], put))
}

// LogRejected logs and counts a value that the database refuses. Someone's message or name is not stored as received, and
// the account carries on.
func (db *Client) LogRejected(c ownership.Cliente, err error) {
	if db.OnRejected != nil {
		db.OnRejected()
	}
	db.rejectionLog.Do(func() {
		db.Logger.Error("the credential store refuses a value that came from WhatsApp; it is set aside, the session goes on",
			"cliente", c, "store", db.Pool.Address, "err", err)
	})
}
