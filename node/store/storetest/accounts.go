package storetest

import (
	"context"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waAdv"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store"
)

// Acquire raises the fence to a token of the store's generation, and returns the account and its hold.
func Acquire(t *testing.T, s *store.Store, c ownership.Cliente, revision int64) (*store.Account, *ownership.Hold) {
	t.Helper()
	var generation int64
	Must(t, s.DB.QueryRow(Context(t), "SELECT COALESCE(MAX(generation), 1) FROM birth").Scan(&generation))
	return AcquireWithToken(t, s, c, ownership.Token{Generation: generation, Revision: revision})
}

// AcquireWithToken is like Acquire, for a token of any generation.
func AcquireWithToken(t *testing.T, s *store.Store, c ownership.Cliente, token ownership.Token) (*store.Account, *ownership.Hold) {
	t.Helper()
	if _, _, err := s.Fences.Raise(Context(t), c, token, nil); err != nil {
		t.Fatal(err)
	}
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(context.Background(), c, token, lease)
	t.Cleanup(func() { hold.End(ownership.ErrReleased) })
	return s.Account(hold, nil), hold
}

// PairedAccount returns an account whose device has been saved, as after pairing.
func PairedAccount(
	t *testing.T, s *store.Store, c ownership.Cliente, revision int64, phone string,
) (*store.Account, *wastore.Device, *ownership.Hold) {
	t.Helper()
	a, hold := Acquire(t, s, c, revision)
	device, err := a.Container.Device(Context(t))
	if err != nil {
		t.Fatal(err)
	}
	if device.ID == nil {
		PairAs(t, device, phone)
	}
	a.Guard.Quiesce() // the log is read in the background after a device is loaded
	return a, device, hold
}

// PairAs saves a new device with the phone's number.
func PairAs(t *testing.T, device *wastore.Device, phone string) {
	t.Helper()
	device.ID = &types.JID{User: phone, Device: 1, Server: types.DefaultUserServer}
	device.Account = &waAdv.ADVSignedDeviceIdentity{
		Details: []byte{1}, AccountSignature: make([]byte, 64), AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64),
	}
	if err := device.Save(Context(t)); err != nil {
		t.Fatal(err)
	}
}

// AcquireWithoutRaise returns an account with a hold for the given revision, without raising the fence.
func AcquireWithoutRaise(s *store.Store, c ownership.Cliente, revision int64) (*store.Account, *ownership.Hold) {
	lease := ownership.NewLease(1, time.Now(), time.Hour, time.Second)
	hold := ownership.NewHold(context.Background(), c, ownership.Token{Generation: 1, Revision: revision}, lease)
	return s.Account(hold, nil), hold
}
