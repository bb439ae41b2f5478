package server

import (
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	"go.mau.fi/whatsmeow/proto/waWa6"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/stanza"
)

// deviceKeys holds a linked device's public Signal keys.
type deviceKeys struct {
	registration     uint32
	identity         [32]byte
	signed           stanza.SignedKey
	oneTime          []stanza.OneTimeKey // in upload order; each is handed out once
	inlineHistory    bool                // the device requested inline history when it was paired
	wantsFullHistory bool                // the device requested the full history then, and the phone hasn't begun to send it
}

func keysOfRegistration(reg *waWa6.ClientPayload_DevicePairingRegistrationData) (deviceKeys, error) {
	var k deviceKeys
	if len(reg.GetERegid()) != 4 || len(reg.GetEIdent()) != 32 {
		return k, errors.New("registration ID or identity key of wrong length")
	}
	k.registration = binary.BigEndian.Uint32(reg.GetERegid())
	k.identity = [32]byte(reg.GetEIdent())
	var props waCompanionReg.DeviceProps
	if proto.Unmarshal(reg.GetDeviceProps(), &props) == nil {
		k.inlineHistory = props.GetHistorySyncConfig().GetInlineInitialPayloadInE2EeMsg()
		k.wantsFullHistory = props.GetRequireFullSync()
	}
	var err error
	k.signed, err = stanza.NewSignedKey(k.identity, reg.GetESkeyID(), reg.GetESkeyVal(), reg.GetESkeySig())
	return k, err
}

// upload handles an "encrypt set" query with <registration>. It replaces the signed prekey and adds the one-time keys.
func (k *deviceKeys) upload(iq *node) error {
	registration, identity := stanza.ChildBytes(iq, "registration"), stanza.ChildBytes(iq, "identity")
	if len(registration) != 4 || len(identity) != 32 {
		return errors.New("registration ID or identity key of wrong length")
	}
	if [32]byte(identity) != k.identity {
		return errors.New("another identity key than at pairing")
	}
	skey, ok := stanza.Child(iq, "skey")
	if !ok {
		return errors.New("no skey")
	}
	signed, err := stanza.ReadSignedKey(k.identity, skey)
	if err != nil {
		return err
	}
	list, _ := stanza.Child(iq, "list")
	if list == nil {
		return errors.New("no list of one-time keys")
	}
	known := make(map[uint32]bool, len(k.oneTime))
	for _, key := range k.oneTime {
		known[key.ID] = true
	}
	var added []stanza.OneTimeKey
	for _, n := range list.GetChildren() {
		key, err := stanza.ReadOneTimeKey(&n)
		if err != nil {
			return fmt.Errorf("one-time key %d of wrong form", len(added)+1)
		}
		if !known[key.ID] {
			added = append(added, key)
		}
	}
	k.registration = binary.BigEndian.Uint32(registration)
	k.signed = signed
	k.oneTime = append(k.oneTime, added...)
	return nil
}

// longTerm returns the part of the prekey bundle that is the same for every requester.
func (k *deviceKeys) longTerm() []node {
	return []node{
		{Tag: "registration", Content: binary.BigEndian.AppendUint32(nil, k.registration)},
		stanza.KeyType(),
		{Tag: "identity", Content: k.identity[:]},
		k.signed.Node(),
	}
}

// take removes and returns the oldest one-time key.
func (k *deviceKeys) take() (stanza.OneTimeKey, bool) {
	if len(k.oneTime) == 0 {
		return stanza.OneTimeKey{}, false
	}
	key := k.oneTime[0]
	k.oneTime = k.oneTime[1:]
	return key, true
}

// digest returns the response to "encrypt get <digest/>", which clients use to verify their uploaded keys.
func (k *deviceKeys) digest() node {
	ids := make([]node, len(k.oneTime))
	sum := sha1.New()
	sum.Write(k.identity[:])
	sum.Write(k.signed.Public[:])
	sum.Write(k.signed.Signature[:])
	for i, key := range k.oneTime {
		ids[i] = node{Tag: "id", Content: stanza.Bytes24(key.ID)}
		sum.Write(key.Public[:])
	}
	return node{Tag: "digest", Content: []node{
		{Tag: "registration", Content: binary.BigEndian.AppendUint32(nil, k.registration)},
		stanza.KeyType(),
		{Tag: "identity", Content: k.identity[:]},
		k.signed.Node(),
		{Tag: "list", Content: ids},
		{Tag: "hash", Content: sum.Sum(nil)},
	}}
}
