package conn

import (
	"context"
	"errors"
	"slices"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
)

// EmulatorPlatform marks a device that was linked on an emulator. It replaces the phone's platform, which nothing else reads, so the mark
// stays with the credentials in backups and exports.
const EmulatorPlatform = "emulator"

// retainingContainer wraps a device's container and keeps the device's row when whatsmeow tries to delete it. whatsmeow
// does so for a logout, a lock and a ban alike, without saying which. The session deletes the row itself and stores the
// reason in the same transaction. If the process dies first, WhatsApp rejects the next login for the same reason.
type retainingContainer struct {
	wastore.DeviceContainer
	conn  *Conn
	saved func(device *wastore.Device) // runs on the goroutine that changed the device
}

// wrapDevice wraps the device's container in a retainingContainer, and the stores whose behavior this package changes, unless they are
// wrapped already.
func wrapDevice(device *wastore.Device, c *Conn, saved func(*wastore.Device)) {
	if _, wrapped := device.Container.(retainingContainer); !wrapped {
		device.Container = retainingContainer{device.Container, c, saved}
	}
	if _, wrapped := device.Contacts.(latestNames); !wrapped && device.Contacts != nil {
		device.Contacts = latestNames{audienceContacts{device.Contacts}}
	}
	if _, wrapped := device.EventBuffer.(audienceGuard); !wrapped && device.EventBuffer != nil {
		device.EventBuffer = audienceGuard{turnTaker{device.EventBuffer, c.turn}}
	}
	if _, wrapped := device.MsgSecrets.(derivedSecrets); !wrapped && device.MsgSecrets != nil {
		device.MsgSecrets = derivedSecrets{device.MsgSecrets, device}
	}
}

// PutDevice saves the device. The first save may replace the container and the stores, which are then wrapped again.
func (c retainingContainer) PutDevice(ctx context.Context, device *wastore.Device) error {
	first := !device.Initialized
	if first && c.conn.Node.Emulator != "" {
		device.Platform = EmulatorPlatform
	}

	err := c.DeviceContainer.PutDevice(ctx, device)
	c.saved(device)
	if first { // later saves keep the container, and other goroutines read it by then
		wrapDevice(device, c.conn, c.saved)
	}
	return err
}

// DeleteDevice keeps the row. It returns an error, or whatsmeow would clear the device while other goroutines read it.
func (retainingContainer) DeleteDevice(context.Context, *wastore.Device) error {
	return errDeviceRetained
}

var errDeviceRetained = errors.New("the session deletes its device itself")

// latestNames stores the latest name of each contact. A full sync consists of an old snapshot followed by later
// changes, and whatsmeow's store would keep the older name of a contact that appears in both.
type latestNames struct{ wastore.ContactStore }

// PutAllContactNames stores the names of an address book.
func (n latestNames) PutAllContactNames(ctx context.Context, contacts []wastore.ContactEntry) error {
	slices.Reverse(contacts)
	seen := make(map[types.JID]bool, len(contacts))
	return n.ContactStore.PutAllContactNames(ctx, slices.DeleteFunc(contacts, func(c wastore.ContactEntry) bool {
		isOlder := seen[c.JID]
		seen[c.JID] = true
		return isOlder
	}))
}
