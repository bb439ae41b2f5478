package device

import (
	"context"
	"database/sql"
	"encoding/json"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

// setStatus keeps the state from the last session.status event, which was read with the device.
func (c *Container) setStatus(payload sql.NullString) {
	var status struct {
		State account.State `json:"state"`
	}
	_ = json.Unmarshal([]byte(payload.String), &status) // without an event, the payload is ""
	c.mu.Lock()
	defer c.mu.Unlock()
	c.status = status.State
}

// LastStatus returns the state of the last stored session.status event, as of the last call of Device. It returns "" if
// there is none.
func (c *Container) LastStatus() account.State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.status
}

// setLast keeps the last state that the previous session reported.
func (c *Container) setLast(snapshot sql.NullString) {
	var last *account.Snapshot
	if snapshot.Valid {
		last = new(account.Snapshot)
		_ = json.Unmarshal([]byte(snapshot.String), last)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = last
}

// setProof keeps whether the device has ever logged in. The first login uploads prekeys, and from then on there
// always are some.
func (c *Container) setProof(uploaded bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unproven = !uploaded
}

// Unproven reports whether the device returned by Device is linked but has never logged in, as far as we know.
func (c *Container) Unproven() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.unproven
}

// Last returns the last state that the previous session reported. Device reads it only if no device is linked.
func (c *Container) Last() account.Snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil {
		return account.Snapshot{}
	}
	return *c.last
}

// Desire stores the state that an operator wants for the account.
func (c *Container) Desire(ctx context.Context, want account.Desired) error {
	err := c.guard.Transact(ctx, func(ctx context.Context) error {
		// If the cliente was never paired, its row may have been deleted since the raise: see Forsake.
		_, err := c.guard.DB.Exec(ctx, `INSERT INTO clientes (cliente, created_at, desired) VALUES ($1, $2, $3)
			ON CONFLICT (cliente) DO UPDATE SET desired = excluded.desired`,
			int64(c.guard.Hold.Cliente()), database.Micros(time.Now()), string(want))
		return err
	})
	if err == nil {
		c.deleting.Store(want == account.Deleted)
	}
	return err
}

// Leave sets whether Device returns the device of a stopped account. Such an account connects once more to log out.
func (c *Container) Leave(leaving bool) { c.leaving.Store(leaving) }

// checkDesired returns an error if the account must not be started. known describes the account, for that error.
func (c *Container) checkDesired(want account.Desired, known account.StoppedError) error {
	switch {
	case want == account.Stopped && !c.leaving.Load():
		return &known
	case want == account.Deleted:
		return account.ErrDeleted
	}
	return nil
}

// checkStoredDesired is checkDesired for an account whose device cannot be read.
func (c *Container) checkStoredDesired(ctx context.Context) error {
	var want account.Desired
	var jid string
	const wanted = "SELECT desired, COALESCE(jid, '') FROM clientes WHERE cliente = $1"
	err := c.guard.DB.QueryRow(ctx, wanted, int64(c.guard.Hold.Cliente())).Scan(&want, &jid)
	if err != nil {
		return nil // the caller reports that the device cannot be read
	}
	return c.checkDesired(want, account.StoppedError{Phone: contacts.PhoneOf(jid)})
}

// rest is the remaining rest of a cliente and its cause; null if it doesn't rest.
type rest struct {
	left  sql.NullInt64
	cause sql.NullString
}

func (r rest) err() error {
	if !r.left.Valid {
		return nil
	}
	return &account.RestError{Left: time.Duration(r.left.Int64) * time.Microsecond, Cause: r.cause.String}
}

// SharedUntil returns until when another gateway may have the account's keys, too, as of the last call of Device. The zero time means that
// none has.
func (c *Container) SharedUntil() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.shared
}
