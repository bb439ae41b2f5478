package vouch

import (
	"crypto/hmac"
	"crypto/sha256"
	"slices"
	"testing"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"
)

func TestCheckRequiresBothSignatures(t *testing.T) {
	account, device, other := keys.NewKeyPair(), keys.NewKeyPair(), keys.NewKeyPair()
	raw, err := New(account).Device(3, *device.Pub)
	if err != nil {
		t.Fatal(err)
	}
	var identity waAdv.ADVSignedDeviceIdentity
	if err := proto.Unmarshal(raw, &identity); err != nil {
		t.Fatal(err)
	}
	if Check(&identity, *account.Pub, *device.Pub) == nil {
		t.Fatal("Check accepted an identity without the device's signature")
	}
	signAs := func(signer *keys.KeyPair) {
		message := slices.Concat([]byte{6, 1}, identity.Details, device.Pub[:], account.Pub[:])
		signature := ecc.CalculateSignature(ecc.NewDjbECPrivateKey(*signer.Priv), message)
		identity.DeviceSignature = signature[:]
	}
	signAs(device)
	if err := Check(&identity, *account.Pub, *device.Pub); err != nil {
		t.Fatal(err)
	}
	if Check(&identity, *other.Pub, *device.Pub) == nil || Check(&identity, *account.Pub, *other.Pub) == nil {
		t.Fatal("Check accepted the wrong account key or device key")
	}
	signAs(other)
	if Check(&identity, *account.Pub, *device.Pub) == nil {
		t.Fatal("Check accepted a device signature made with another key")
	}
}

func TestDeviceIdentityHMACUsesPairingSecret(t *testing.T) {
	secret := []byte("what only the screen has shown")
	raw, err := New(keys.NewKeyPair()).DeviceWithHMAC(1, *keys.NewKeyPair().Pub, secret)
	if err != nil {
		t.Fatal(err)
	}
	var sealed waAdv.ADVSignedDeviceIdentityHMAC
	if err := proto.Unmarshal(raw, &sealed); err != nil {
		t.Fatal(err)
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write(sealed.Details)
	if !hmac.Equal(mac.Sum(nil), sealed.HMAC) {
		t.Fatal("wrong HMAC")
	}
}

func TestHashIgnoresOrder(t *testing.T) {
	phone := types.NewJID("5491100000001", types.DefaultUserServer)
	device := phone
	device.Device = 2
	if Hash([]types.JID{phone, device}) != Hash([]types.JID{device, phone}) || Hash([]types.JID{phone}) == Hash([]types.JID{device}) {
		t.Fatal("the hash depends on the order, or doesn't depend on the devices")
	}
}
