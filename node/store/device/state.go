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

// setStatus caches the state from the last session.status event, which was read with the device.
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

// setLast caches the last state that the previous session reported. readyUntil is when the account last stopped being READY, if the event
// log still says so.
func (c *Container) setLast(snapshot sql.NullString, readyUntil sql.NullInt64) {
	var last *account.Snapshot
	if snapshot.Valid {
		last = new(account.Snapshot)
		_ = json.Unmarshal([]byte(snapshot.String), last)

		// Release 0.4 dropped both times when it started an unlinked account.
		if last.Unlinked.Code != "" && last.UnlinkedAt.IsZero() && last.DisconnectedAt.IsZero() && readyUntil.Valid {
			last.UnlinkedAt = database.FromMicros(readyUntil.Int64)
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = last
}

// setLinkTimes is like setLast for a linked account, whose session needs only the times that outlast an owner.
func (c *Container) setLinkTimes(stored *account.Snapshot) {
	var last account.Snapshot
	last.UnlinkedAt = stored.UnlinkedAt
	last.RelinkedAt = stored.RelinkedAt
	last.OfflineSince = stored.LastOnline()
	last.Activity = stored.Activity

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil && last != (account.Snapshot{}) {
		c.last = &last
	}
}

// setLoggedIn records whether the device has ever logged in. Uploaded prekeys show that: the first login uploads them,
// and some always remain.
func (c *Container) setLoggedIn(uploaded bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.neverLoggedIn = !uploaded
}

// NeverLoggedIn reports whether the device returned by Device is linked but has never logged in, as far as we know.
func (c *Container) NeverLoggedIn() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.neverLoggedIn
}

// LastSnapshot returns the last state that the previous session reported. For a linked device, see setLinkTimes.
func (c *Container) LastSnapshot() account.Snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil {
		return account.Snapshot{}
	}
	return *c.last
}

// SetDesired stores the state that an operator wants for the account.
func (c *Container) SetDesired(ctx context.Context, desired account.Desired) error {
	err := c.guard.Transact(ctx, func(ctx context.Context) error {
		// If the account was never paired, its row may have been deleted since the raise: see
		// purge.Eraser.DeleteUnpaired.
		_, err := c.guard.DB.Exec(ctx, `INSERT INTO clientes (cliente, created_at, desired) VALUES ($1, $2, $3)
			ON CONFLICT (cliente) DO UPDATE SET desired = excluded.desired`,
			int64(c.guard.Hold.Cliente()), database.Micros(time.Now()), string(desired))
		return err
	})
	if err == nil {
		c.deleting.Store(desired == account.Deleted)
	}
	return err
}

// SetLoggingOut sets whether Device returns the device of a stopped account, which must connect once more to log out.
func (c *Container) SetLoggingOut(loggingOut bool) { c.loggingOut.Store(loggingOut) }

// checkDesired returns an error if the account must not be started. stopped is the error for a stopped account.
func (c *Container) checkDesired(desired account.Desired, stopped account.StoppedError) error {
	switch {
	case desired == account.Stopped && !c.loggingOut.Load():
		return &stopped
	case desired == account.Deleted:
		return account.ErrDeleted
	}
	return nil
}

// checkStoredDesired is like checkDesired, for an account whose device cannot be read.
func (c *Container) checkStoredDesired(ctx context.Context) error {
	var desired account.Desired
	var jid string
	const query = "SELECT desired, COALESCE(jid, '') FROM clientes WHERE cliente = $1"
	err := c.guard.DB.QueryRow(ctx, query, int64(c.guard.Hold.Cliente())).Scan(&desired, &jid)
	if err != nil {
		return nil // the caller reports that the device cannot be read
	}
	return c.checkDesired(desired, account.StoppedError{Phone: contacts.PhoneOf(jid)})
}

// quarantine is the remaining time and the cause of an account's quarantine. Both are null if there is none.
type quarantine struct {
	left  sql.NullInt64
	cause sql.NullString
}

func (q quarantine) err() error {
	if !q.left.Valid {
		return nil
	}
	return &account.QuarantinedError{Remaining: time.Duration(q.left.Int64) * time.Microsecond, Cause: q.cause.String}
}

// SharedUntil returns the time until which another gateway may also have the account's keys, as of the last call of
// Device. The zero time means that the device wasn't imported.
func (c *Container) SharedUntil() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sharedUntil
}
