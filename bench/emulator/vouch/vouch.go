// Package vouch creates and verifies the signatures with which a phone vouches for its linked devices. It does no I/O
// and keeps no state.
package vouch

import (
	"crypto/ecdh"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"
)

// Prefixes of the signed messages. See AdvAccountSignaturePrefix and AdvDeviceSignaturePrefix in whatsmeow's pair.go,
// and adv.go of other clients for the list.
var (
	accountPrefix = []byte{6, 0}
	devicePrefix  = []byte{6, 1}
	listPrefix    = []byte{6, 2}
)

// Identity is an account's identity key, created by its phone. It signs without exposing the private key.
type Identity struct{ pair *keys.KeyPair }

// New returns the identity of a key pair.
func New(pair *keys.KeyPair) Identity { return Identity{pair} }

// Key returns the public key.
func (i Identity) Key() [32]byte { return *i.pair.Pub }

// RawID identifies the account in signed device data. It derives from the identity key, so it changes when the phone is
// reinstalled.
func (i Identity) RawID() uint32 {
	key := i.Key()
	sum := sha256.Sum256(key[:])
	return binary.BigEndian.Uint32(sum[:]) >> 1 // clients store it in 31 bits
}

// Agree returns the X25519 shared secret of the identity key and another public key.
func (i Identity) Agree(other [32]byte) ([]byte, error) {
	own, err := ecdh.X25519().NewPrivateKey(i.pair.Priv[:])
	if err != nil {
		return nil, err
	}
	public, err := ecdh.X25519().NewPublicKey(other[:])
	if err != nil {
		return nil, err
	}
	return own.ECDH(public)
}

func (i Identity) sign(prefix []byte, parts ...[]byte) []byte {
	message := slices.Concat(append([][]byte{prefix}, parts...)...)
	signature := ecc.CalculateSignature(ecc.NewDjbECPrivateKey(*i.pair.Priv), message)
	return signature[:]
}

// Device signs the number and identity key of a linked device. It returns an encoded ADVSignedDeviceIdentity, to which
// the device adds its own signature.
func (i Identity) Device(number uint16, key [32]byte) ([]byte, error) {
	details, err := proto.Marshal(&waAdv.ADVDeviceIdentity{
		RawID:       proto.Uint32(i.RawID()),
		Timestamp:   proto.Uint64(uint64(time.Now().Unix())),
		KeyIndex:    proto.Uint32(uint32(number)),
		AccountType: waAdv.ADVEncryptionType_E2EE.Enum(),
		DeviceType:  waAdv.ADVEncryptionType_E2EE.Enum(),
	})
	if err != nil {
		return nil, err
	}
	return proto.Marshal(&waAdv.ADVSignedDeviceIdentity{
		Details: details, AccountSignatureKey: i.pair.Pub[:], AccountSignature: i.sign(accountPrefix, details, key[:]),
	})
}

// DeviceWithHMAC is like Device, but also authenticates the result with the pairing secret. It returns an encoded
// ADVSignedDeviceIdentityHMAC.
func (i Identity) DeviceWithHMAC(number uint16, key [32]byte, secret []byte) ([]byte, error) {
	signed, err := i.Device(number, key)
	if err != nil {
		return nil, err
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write(signed)
	return proto.Marshal(&waAdv.ADVSignedDeviceIdentityHMAC{
		Details: signed, HMAC: mac.Sum(nil), AccountType: waAdv.ADVEncryptionType_E2EE.Enum(),
	})
}

// Devices signs the list of an account's device numbers. issued is the highest number ever issued, and at is in Unix
// seconds. It returns an encoded ADVSignedKeyIndexList.
func (i Identity) Devices(numbers []uint16, issued uint16, at int64) ([]byte, error) {
	valid := []uint32{0} // the phone
	for _, number := range numbers {
		valid = append(valid, uint32(number))
	}
	details, err := proto.Marshal(&waAdv.ADVKeyIndexList{
		RawID:        proto.Uint32(i.RawID()),
		Timestamp:    proto.Uint64(uint64(at)),
		CurrentIndex: proto.Uint32(uint32(issued)),
		ValidIndexes: valid,
		AccountType:  waAdv.ADVEncryptionType_E2EE.Enum(),
	})
	if err != nil {
		return nil, err
	}
	return proto.Marshal(&waAdv.ADVSignedKeyIndexList{
		Details: details, AccountSignature: i.sign(listPrefix, details), AccountSignatureKey: i.pair.Pub[:],
	})
}

// Hash returns the hash of a device list as clients compute it: "2:" and the raw base64 of
// the first six bytes of SHA-256 over the sorted AD strings.
func Hash(devices []types.JID) string {
	names := make([]string, len(devices))
	for i, d := range devices {
		names[i] = d.ADString()
	}
	slices.Sort(names)
	sum := sha256.Sum256([]byte(strings.Join(names, "")))
	return "2:" + base64.RawStdEncoding.EncodeToString(sum[:6])
}

// Check verifies that the account has signed the device's key and that the device has signed the account's.
func Check(identity *waAdv.ADVSignedDeviceIdentity, account, device [32]byte) error {
	if len(identity.GetAccountSignature()) != 64 || len(identity.GetDeviceSignature()) != 64 {
		return errors.New("a signature is missing")
	}
	message := slices.Concat(accountPrefix, identity.GetDetails(), device[:])
	if !ecc.VerifySignature(ecc.NewDjbECPublicKey(account), message, [64]byte(identity.GetAccountSignature())) {
		return errors.New("the account signature does not verify")
	}
	message = slices.Concat(devicePrefix, identity.GetDetails(), device[:], account[:])
	if !ecc.VerifySignature(ecc.NewDjbECPublicKey(device), message, [64]byte(identity.GetDeviceSignature())) {
		return errors.New("the device signature does not verify")
	}
	return nil
}
