package server

import (
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/vouch"
)

// deviceList is an account's device list, signed by its phone after the last change. Clients ignore the whole user if
// the list is missing or invalid.
type deviceList struct {
	ts     int64    // Unix seconds; strictly increasing
	signer [32]byte // the identity key that signed it
	signed []byte   // an ADVSignedKeyIndexList
}

// signDeviceListLocked signs a new list after the account's devices have changed.
func (a *account) signDeviceListLocked() {
	var numbers []uint16
	for _, d := range a.sortedDevices() {
		numbers = append(numbers, d.number)
	}
	a.deviceList.ts = max(a.deviceList.ts+1, time.Now().Unix())
	identity := a.phone.Identity()
	signed, err := identity.Devices(numbers, a.lastDevice, a.deviceList.ts)
	if err == nil { // marshaling numbers can't fail
		a.deviceList.signed, a.deviceList.signer = signed, identity.Key()
	}
}

// keyIndexNodeLocked returns the signed list, which accompanies every list of devices.
func (a *account) keyIndexNodeLocked() node {
	if a.deviceList.signer != a.phone.Identity().Key() {
		a.signDeviceListLocked()
	}
	return node{Tag: "key-index-list", Attrs: attrs{"ts": a.deviceList.ts}, Content: a.deviceList.signed}
}

// devicesNodeLocked returns the account's device list for a usync response.
func (a *account) devicesNodeLocked() node {
	list := []node{{Tag: "device", Attrs: attrs{"id": 0}}}
	for _, d := range a.sortedDevices() {
		list = append(list, node{Tag: "device", Attrs: attrs{"id": int(d.number), "key-index": int(d.number)}})
	}
	return node{Tag: "devices", Content: []node{
		{Tag: "device-list", Attrs: attrs{"hash": vouch.Hash(a.deviceJIDs(types.HiddenUserServer))}, Content: list},
		a.keyIndexNodeLocked(),
	}}
}

// announceLocked notifies the account's other devices and its contacts' devices that d was added or removed. change is
// "add" or "remove", and must already be applied. Clients keep one list per address form, so it notifies by phone
// number and by LID.
func (s *Server) announceLocked(d *device, change string) {
	a := d.account
	a.signDeviceListLocked()
	byNumber := attrs{"from": a.PN, "lid": a.LID}
	byLID := attrs{"from": a.LID}
	// Omit the LID list's hash here, or whatsmeow would apply the change to that list twice and discard it as invalid.
	s.announceFormLocked(d, change, byNumber, a.deviceJIDs(types.DefaultUserServer),
		node{Tag: "device", Attrs: attrs{"jid": d.pn, "lid": d.lid, "key-index": int(d.number)}})
	s.announceFormLocked(d, change, byLID, a.deviceJIDs(types.HiddenUserServer),
		node{Tag: "device", Attrs: attrs{"jid": d.lid, "key-index": int(d.number)}})
}

// announceFormLocked announces the change in one address form.
func (s *Server) announceFormLocked(d *device, change string, subject attrs, list []types.JID, changed node) {
	notify := func(to *device) {
		s.deliverLocked(to, notification("devices", s.nextIDLocked("devices"), subject, node{
			Tag: change, Attrs: attrs{"device_hash": vouch.Hash(list)}, Content: []node{changed, d.account.keyIndexNodeLocked()},
		}))
	}
	for _, other := range d.account.sortedDevices() {
		if other != d {
			notify(other)
		}
	}
	d.account.forEachContactDeviceLocked(notify)
}

// forEachContactDeviceLocked calls fn for every linked device of the account's contacts.
func (a *account) forEachContactDeviceLocked(fn func(*device)) {
	for contact := range a.contacts {
		for _, d := range contact.sortedDevices() {
			fn(d)
		}
	}
}
