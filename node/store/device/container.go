package device

import (
	"cmp"
	"context"
	_ "embed"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
	"session-manager/node/store/settings"
)

//go:embed statements/put_device.sql
var putDeviceSQL string

// Parts are the other parts of an account that a Container uses. It fills their caches from the statement that loads the
// device, and stores a send and its event together with the ratchets.
type Parts struct {
	Log       *eventlog.Log
	Sends     *eventlog.Sends
	Questions *eventlog.Questions
	Chats     *chatindex.Writer
	Timers    *Timers
	Settings  *settings.Cache
	Marks     *erased.Marks
}

// Container loads and saves the one device of an account. It implements whatsmeow's DeviceContainer.
type Container struct {
	guard       *fence.Guard
	store       *Store
	parts       Parts
	inner       *sqlstore.Container // whatsmeow's own, which doesn't check the fence
	inbox       Inbox
	history     History
	collections Collections

	loggingOut atomic.Bool // see SetLoggingOut
	deleting   atomic.Bool // the account is being deleted, so no device may be linked

	mu            sync.Mutex        // guards the fields below
	installed     *stores           // stores of the current device, with their caches
	status        account.State     // read with the device, as are the following
	last          *account.Snapshot // nil if there is none, as for a paired account
	neverLoggedIn bool
	sharedUntil   time.Time // see SharedUntil
}

// NewContainer returns the container of guard's account.
func NewContainer(guard *fence.Guard, store *Store, parts Parts) *Container {
	// Each account gets its own sqlstore.Container, which holds the lock of its LID cache while it reads.
	c := &Container{guard: guard, store: store, parts: parts, inner: sqlstore.NewWithWrappedDB(guard.DB.Database, nil)}
	c.inbox.guard, c.inbox.container = guard, c
	c.history.container = c
	c.collections.guard = guard
	c.collections.marks = parts.Marks
	return c
}

// Inbox returns the part that stores what the device receives.
func (c *Container) Inbox() *Inbox { return &c.inbox }

// History returns the part that stores the device's history sync.
func (c *Container) History() *History { return &c.history }

// Collections returns the part that stores the app state collections that the account follows.
func (c *Container) Collections() *Collections { return &c.collections }

// PutDevice saves the device. When it is first saved, after pairing, PutDevice also assigns it to the account.
func (c *Container) PutDevice(ctx context.Context, device *wastore.Device) error {
	switch {
	case device.ID == nil:
		return sqlstore.ErrDeviceIDMustBeSet
	case device.Initialized:
		return c.updateDevice(ctx, device)
	case c.deleting.Load(): // the phone scanned the code a moment too late
		return account.ErrDeleted
	}

	var questions []byte
	err := transactSealing(ctx, c.guard, func(ctx context.Context, w seal.Write) error {
		args, err := deviceArgs(w, device)
		if err != nil {
			return err
		}
		if err := c.deleteFormerDevice(ctx, *device.ID); err != nil {
			return err
		}
		if err := DeleteChatState(ctx, c.guard.DB, c.guard.Hold.Cliente()); err != nil {
			return err
		}
		if _, err := c.guard.DB.Exec(ctx, putDeviceSQL, args...); err != nil {
			return err
		}

		// The row may have been deleted since the raise: see purge.Eraser.DeleteUnpaired. Pairing an account whose
		// deletion hasn't finished cancels that deletion. Limits on new chats pass to the next device of their number.
		_, err = c.guard.DB.Exec(ctx, `INSERT INTO clientes (cliente, jid, created_at, paired) VALUES ($1, $2, $3, true)
			ON CONFLICT (cliente) DO UPDATE SET jid = excluded.jid, paired = true, restriction = 0,
				chats_limited_jid = CASE WHEN clientes.chats_limited_jid LIKE $4 THEN excluded.jid ELSE clientes.chats_limited_jid END,
				desired = CASE WHEN clientes.desired = 'deleted' THEN 'running' ELSE clientes.desired END`,
			int64(c.guard.Hold.Cliente()), device.ID.String(), database.Micros(time.Now()), device.ID.User+":%")
		if err != nil {
			return err
		}

		gap, err := c.history.nextGap(ctx, *device.ID)
		if err != nil {
			return err
		}
		if err := FinishLink(ctx, c.guard.DB, c.guard.Hold.Cliente(), *device.ID); err != nil {
			return err
		}
		if gap.State != "" {
			if err := c.history.PutGap(ctx, gap); err != nil {
				return err
			}
		}

		questions, err = c.parts.Questions.Read(ctx) // a missed message may answer one
		return err
	})

	// Like whatsmeow, install the stores even if the save has failed. Later saves must not, because other goroutines read the fields.
	c.install(device, true)
	c.parts.Timers.clear()
	return cmp.Or(err, c.parts.Questions.Restore(questions))
}

// updateDevice saves the fields that can change after pairing. whatsmeow's goroutines may save a device after its logout or ban, so this
// does nothing unless the account still has the device. It leaves the nonce to History.PutNonce.
func (c *Container) updateDevice(ctx context.Context, d *wastore.Device) error {
	return c.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := c.guard.DB.Exec(ctx, `UPDATE whatsmeow_device
			SET lid = $3, platform = $4, business_name = $5, push_name = $6, lid_migration_ts = $7
			WHERE jid = $2 AND jid = (SELECT jid FROM clientes WHERE cliente = $1)`,
			int64(c.guard.Hold.Cliente()), d.ID.String(), d.LID, d.Platform, d.BusinessName, d.PushName, d.LIDMigrationTimestamp)
		return err
	})
}

// deviceArgs returns the arguments of put_device.sql.
func deviceArgs(w seal.Write, d *wastore.Device) ([]any, error) {
	stored, err := DeviceKeys.Seal(w, d.NoiseKey.Priv[:], d.IdentityKey.Priv[:], d.SignedPreKey.Priv[:], d.AdvSecretKey)
	if err != nil {
		return nil, err
	}
	return []any{
		d.ID, d.LID, d.RegistrationID, stored.Columns[0], stored.Columns[1], stored.Columns[2], stored.Columns[3], stored.Sealed,
		d.SignedPreKey.KeyID, d.SignedPreKey.Signature[:],
		d.Account.Details, d.Account.AccountSignature, d.Account.AccountSignatureKey, d.Account.DeviceSignature,
		d.Platform, d.BusinessName, d.PushName, uuid.NullUUID{UUID: d.FacebookUUID, Valid: d.FacebookUUID != uuid.Nil},
		d.LIDMigrationTimestamp, d.CompanionMetaNonce,
	}, nil
}

// DeleteChatState deletes the chat data of an account's former device, because the next device may belong to another
// phone.
func DeleteChatState(ctx context.Context, db *database.Client, c ownership.Cliente) error {
	if err := deleteAtLink(ctx, db, c, schema.DeletedAtEveryLink); err != nil {
		return err
	}

	// Release 0.2 left these rows behind when it erased an account.
	for _, table := range []string{"known_numbers", "files"} {
		if _, err := db.Exec(ctx, "DELETE FROM "+table+` WHERE cliente = $1
			AND NOT EXISTS (SELECT 1 FROM clientes WHERE cliente = $1 AND paired)`, int64(c)); err != nil {
			return err
		}
	}
	return nil
}

// deleteFormerDevice deletes the data of a former device whose JID WhatsApp has given to a new one. Otherwise the save
// would keep the former device's keys.
func (c *Container) deleteFormerDevice(ctx context.Context, jid types.JID) error {
	if err := Delete(ctx, c.guard.DB, jid.String()); err != nil {
		return err
	}
	_, err := c.guard.DB.Exec(ctx, "UPDATE clientes SET jid = NULL WHERE jid = $1", jid.String())
	return err
}

// Delete deletes the data of a device.
func Delete(ctx context.Context, db *database.Client, jid string) error {
	if _, err := db.Exec(ctx, "DELETE FROM whatsmeow_device WHERE jid = $1", jid); err != nil {
		return err
	}
	// No foreign key deletes the privacy tokens with their device.
	if _, err := db.Exec(ctx, "DELETE FROM whatsmeow_privacy_tokens WHERE our_jid = $1", jid); err != nil {
		return err
	}
	_, err := db.Exec(ctx, "DELETE FROM forgotten_devices WHERE jid = $1", jid)
	return err
}

// DeleteDevice deletes a device with its keys. whatsmeow calls it after a logout, a ban or a failed pairing. Package
// session prevents that and calls purge.Account.Unlink instead, which also stores the reason.
func (c *Container) DeleteDevice(ctx context.Context, device *wastore.Device) error {
	if device.ID == nil {
		return sqlstore.ErrDeviceIDMustBeSet
	}
	return c.guard.Transact(ctx, func(ctx context.Context) error {
		if err := Delete(ctx, c.guard.DB, device.ID.String()); err != nil {
			return err
		}
		_, err := c.guard.DB.Exec(ctx, "UPDATE clientes SET jid = NULL WHERE cliente = $1 AND jid = $2",
			int64(c.guard.Hold.Cliente()), device.ID.String())
		return err
	})
}

// EvictPerson removes the person with these JIDs from the account's caches, after their rows were deleted. A timer stays under the LID.
func (c *Container) EvictPerson(lid, pn string) {
	c.parts.Timers.evict(pn)
	c.parts.Questions.Evict(lid, pn)
	if s, err := c.currentStores(); err == nil {
		s.clearCaches()
	}
}
