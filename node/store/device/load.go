package device

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

//go:embed statements/no_device.sql
var noDeviceSQL string

// Device returns the account's WhatsApp device with fenced stores, or a new device to pair if there is none. Its errors
// are those of package account: ErrCorrupt if the device cannot be read, a *QuarantinedError if the account is
// quarantined after a crash, a *RestrictedError if WhatsApp has restricted it, a *StoppedError if an operator has
// stopped it, and ErrDeleted if it is being deleted.
func (c *Container) Device(ctx context.Context) (*wastore.Device, error) {
	if err := c.guard.Check(); err != nil {
		return nil, err
	}
	if err := c.parts.Settings.BeginRead(ctx); err != nil { // the settings are read with the device
		return nil, err
	}
	defer c.parts.Settings.EndRead()
	device, extras, err := c.store.reader.read(ctx, c.guard.Hold.Cliente())
	if err == nil {
		err = c.openKeys(ctx, device, extras.keys)
	}
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return c.loadWithoutRow(ctx)
	case err != nil:
		if err = c.guard.Fail(ctx, err); errors.Is(err, account.ErrCorrupt) {
			c.parts.Log.Listen() // its events are still readable
			err = cmp.Or(c.checkStoredDesired(ctx), err)
		}
		return nil, err
	}
	c.parts.Log.Restore(extras.lastEvent, extras.hasLegacy)
	c.parts.Marks.Advance(database.FromMicros(extras.erasedAt))
	c.setStatus(extras.status)

	var stored account.Snapshot
	_ = json.Unmarshal([]byte(extras.snapshot.String), &stored) // there may be none
	c.setLinkTimes(&stored)

	if err := c.parts.Settings.Restore(ctx, extras.settings); err != nil {
		return nil, fmt.Errorf("settings of account %s: %w", c.guard.Hold.Cliente(), err)
	}
	if err := c.parts.Timers.restore(extras.timers); err != nil {
		return nil, fmt.Errorf("timers of account %s: %w", c.guard.Hold.Cliente(), err)
	}
	if err := c.parts.Questions.Restore(extras.questions); err != nil {
		return nil, fmt.Errorf("questions of account %s: %w", c.guard.Hold.Cliente(), err)
	}
	stopped := account.StoppedError{Phone: contacts.PhoneOf(device.ID.String()), LID: device.GetLID().User, Name: device.PushName}
	stopped.Cause = stored.StopCause()
	if err := cmp.Or(c.checkDesired(extras.desired, stopped), extras.quarantine.err()); err != nil {
		return nil, err
	}
	c.install(device, false).preKeys.uploaded.Store(int64(extras.prekeys) + 1)
	c.setLoggedIn(extras.prekeys > 0)
	c.history.pending.Store(extras.hasChunks)
	c.collections.exist.Store(extras.follows)
	c.mu.Lock()
	c.sharedUntil = database.FromMicros(extras.sharedUntil)
	c.mu.Unlock()
	if err := c.parts.Sends.Restore(extras.openSends); err != nil {
		return nil, fmt.Errorf("open sends of account %s: %w", c.guard.Hold.Cliente(), err)
	}
	return device, nil
}

// openKeys gives a device its private keys. This isn't part of the batch, because it may have to read the account's key. It returns errors
// untranslated.
func (c *Container) openKeys(ctx context.Context, device *wastore.Device, stored StoredKeys) error {
	ctx, cancel := context.WithTimeout(ctx, c.guard.DB.Timeout)
	defer cancel()
	private, err := DeviceKeys.Open(ctx, c.guard.Sealer, stored)
	if err != nil {
		return fmt.Errorf("device %s: %w", device.ID, err)
	}
	pairs := deriveKeyPairs([][32]byte{[32]byte(private[0]), [32]byte(private[1]), [32]byte(private[2])})
	device.NoiseKey, device.IdentityKey, device.SignedPreKey.KeyPair, device.AdvSecretKey = &pairs[0], &pairs[1], pairs[2], private[3]
	return nil
}

// loadWithoutRow returns a new device for an account that has no device row. It fails if there should be a row, or if
// the account must not be started. The caller has called BeginRead on the settings.
func (c *Container) loadWithoutRow(ctx context.Context) (*wastore.Device, error) {
	var jid sql.NullString
	var restriction account.Restriction
	var since int64
	var r quarantine
	var status sql.NullString
	var desired account.Desired
	var last, settings sql.NullString
	var readyUntil sql.NullInt64
	err := c.guard.DB.QueryRow(ctx, noDeviceSQL, int64(c.guard.Hold.Cliente())).
		Scan(&jid, &restriction.Code, &restriction.Reason, &since, &r.left, &r.cause, &status, &desired, &last, &readyUntil, &settings)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, c.guard.Fail(ctx, err)
	}
	c.parts.Log.Listen()
	c.setStatus(status)
	c.setLast(last, readyUntil)
	if errors.Is(err, sql.ErrNoRows) { // settings may exist without a row in the table clientes
		if _, err := c.parts.Settings.ReadLocked(ctx); err != nil {
			return nil, err
		}
	} else if err := c.parts.Settings.Restore(ctx, settings); err != nil {
		return nil, fmt.Errorf("settings of account %s: %w", c.guard.Hold.Cliente(), err)
	}
	stopped := account.StoppedError{Phone: contacts.PhoneOf(jid.String), Unconfirmed: c.LastSnapshot().Unconfirmed}
	if err := c.checkDesired(desired, stopped); err != nil {
		return nil, err
	}
	switch {
	case restriction.Code != 0:
		restriction.Since = database.FromMicros(since)
		return nil, &account.RestrictedError{Restriction: restriction, Phone: contacts.PhoneOf(jid.String)}
	case jid.Valid:
		return nil, fmt.Errorf("account %s: device %q has no row: %w", c.guard.Hold.Cliente(), jid.String, account.ErrCorrupt)
	case r.err() != nil:
		return nil, r.err()
	}
	if err := c.parts.Marks.Load(ctx); err != nil {
		return nil, err
	}
	return c.newDevice(), nil
}

// newDevice returns a device to pair. It gets its stores when it is first saved.
func (c *Container) newDevice() *wastore.Device {
	device := c.inner.NewDevice()
	device.Container = c
	return device
}
