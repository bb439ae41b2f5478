package conn

import (
	"context"
	"errors"
	"slices"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
)

// keptContainer wraps a device's container, and keeps the device's row when whatsmeow wants to delete it. whatsmeow
// does that for a logout, a lock and a ban alike, without saying which. The session deletes the row itself, and stores
// the reason in the same transaction (DeviceStore.Forget). If it dies first, WhatsApp refuses the next login for the same
// reason.
type keptContainer struct {
	wastore.DeviceContainer
	saved func(device *wastore.Device) // runs on the goroutine that changed the device
}

// keepDevice wraps the device's container in a keptContainer, its contacts in latestNames and its message secrets in
// derivedSecrets, unless they are wrapped already.
func keepDevice(device *wastore.Device, saved func(*wastore.Device)) {
	if _, kept := device.Container.(keptContainer); !kept {
		device.Container = keptContainer{device.Container, saved}
	}
	if _, wrapped := device.Contacts.(latestNames); !wrapped && device.Contacts != nil {
		device.Contacts = latestNames{device.Contacts}
	}
	if _, wrapped := device.MsgSecrets.(derivedSecrets); !wrapped && device.MsgSecrets != nil {
		device.MsgSecrets = derivedSecrets{device.MsgSecrets, device}
	}
}

// PutDevice saves the device. The first save may replace the container and the stores, which are then wrapped again.
func (k keptContainer) PutDevice(ctx context.Context, device *wastore.Device) error {
	first := !device.Initialized
	err := k.DeviceContainer.PutDevice(ctx, device)
	k.saved(device)
	if first { // later saves keep the container, and other goroutines read it by then
		keepDevice(device, k.saved)
	}
	return err
}

// DeleteDevice keeps the row. It returns an error, or whatsmeow would clear the device while other goroutines read it.
func (keptContainer) DeleteDevice(context.Context, *wastore.Device) error { return errKept }

var errKept = errors.New("the session deletes its device itself")

// latestNames stores the last name of each contact. A collection that is fetched as a whole is an old snapshot and later changes, and
// whatsmeow's store would keep the first name of a contact that is in both.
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
