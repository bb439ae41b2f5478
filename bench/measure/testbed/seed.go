package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waAdv"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
	"session-manager/bench/measure/baseline"
	"session-manager/node/ownership"
)

const (
	seedBatch = 250 // devices per transaction
	// oneTimeKeys is enough that neither a login nor a first message makes a client generate more.
	oneTimeKeys = 12
)

// Seed writes the paired accounts first to first+n-1 directly to a cluster's store. The nodes find them in their next
// sweep.
func Seed(ctx context.Context, phones *control.Client, store string, first ownership.Cliente, n int) error {
	return seed(ctx, phones, store, n, func(i int) string { return ProductNumber(first + ownership.Cliente(i)) },
		func(ctx context.Context, db *dbutil.Database, i int, jid types.JID) error {
			_, err := db.Exec(ctx, "INSERT INTO clientes (cliente, jid, created_at) VALUES ($1, $2, $3)", int64(first)+int64(i), jid.String(),
				time.Now().UnixMicro())
			return err
		})
}

// SeedAccounts seeds the product's accounts first to first+n-1.
func (tb *Testbed) SeedAccounts(ctx context.Context, first ownership.Cliente, n int) error {
	return Seed(ctx, tb.Emulator, tb.store, first, n)
}

// SeedRival seeds the rival's accounts first to first+n-1.
func (tb *Testbed) SeedRival(ctx context.Context, first, n int) error {
	return seed(ctx, tb.Emulator, tb.rivalStore, n, func(i int) string { return RivalNumber(first + i) },
		func(context.Context, *dbutil.Database, int, types.JID) error { return nil })
}

// seed links n devices at the emulator, and writes the rows that pairing them would have written. extra runs for each
// device, in the same transaction.
func seed(ctx context.Context, phones *control.Client, store string, n int, number func(i int) string,
	extra func(ctx context.Context, db *dbutil.Database, i int, jid types.JID) error) error {
	raw, dialect, err := baseline.OpenDB(store)
	if err != nil {
		return err
	}
	defer raw.Close()
	db, err := dbutil.NewWithDB(raw, dialect)
	if err != nil {
		return err
	}
	container := sqlstore.NewWithWrappedDB(db, nil)
	for done := 0; done < n; done += seedBatch {
		seeds := make([]*seedDevice, min(seedBatch, n-done))
		for i := range seeds {
			seeds[i] = newSeedDevice(container)
		}
		if err := link(ctx, phones, seeds, func(i int) string { return number(done + i) }); err != nil {
			return err
		}
		err := db.DoTxn(ctx, nil, func(ctx context.Context) error {
			for i, s := range seeds {
				if err := s.store(ctx, db, container); err != nil {
					return err
				}
				if err := extra(ctx, db, done+i, *s.device.ID); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("save seeded devices: %w", err)
		}
	}
	return nil
}

// seedDevice is a device and its one-time keys, before they are stored.
type seedDevice struct {
	device  *wastore.Device
	oneTime []*keys.PreKey
}

func newSeedDevice(container *sqlstore.Container) *seedDevice {
	s := &seedDevice{device: container.NewDevice()}
	for i := range oneTimeKeys {
		s.oneTime = append(s.oneTime, keys.NewPreKey(uint32(i+1)))
	}
	return s
}

// link links the devices at the emulator, and signs their identities as whatsmeow does during pairing.
func link(ctx context.Context, phones *control.Client, seeds []*seedDevice, number func(i int) string) error {
	requests := make([]server.LinkRequest, len(seeds))
	for i, s := range seeds {
		d := s.device
		requests[i] = server.LinkRequest{
			Number: number(i), Name: "Account " + number(i), Registration: d.RegistrationID,
			Noise: d.NoiseKey.Pub[:], Identity: d.IdentityKey.Pub[:],
			SignedKey: d.SignedPreKey.Pub[:], Signature: d.SignedPreKey.Signature[:],
		}
		for _, key := range s.oneTime {
			requests[i].OneTimeKeys = append(requests[i].OneTimeKeys, key.Pub[:])
		}
	}
	linked, err := phones.Link(ctx, requests)
	if err != nil {
		return err
	}
	for i, l := range linked {
		identity := &waAdv.ADVSignedDeviceIdentity{}
		jid, err1 := types.ParseJID(l.Device)
		lid, err2 := types.ParseJID(l.LID)
		if err := errors.Join(err1, err2, proto.Unmarshal(l.Identity, identity)); err != nil {
			return fmt.Errorf("linked device %s: %w", l.Device, err)
		}
		d := seeds[i].device
		message := slices.Concat(whatsmeow.AdvDeviceSignaturePrefix, identity.Details, d.IdentityKey.Pub[:], identity.AccountSignatureKey)
		signature := ecc.CalculateSignature(ecc.NewDjbECPrivateKey(*d.IdentityKey.Priv), message)
		identity.DeviceSignature = signature[:]
		d.ID, d.LID, d.Account, d.Platform = &jid, lid, identity, "android"
	}
	return nil
}

// store writes the rows of a pairing and of the first key upload.
func (s *seedDevice) store(ctx context.Context, db *dbutil.Database, container *sqlstore.Container) error {
	d := s.device
	if err := container.PutDevice(ctx, d); err != nil {
		return err
	}
	phone := d.LID.ToNonAD()
	if err := d.LIDs.PutLIDMapping(ctx, phone, d.ID.ToNonAD()); err != nil {
		return err
	}
	if err := d.Identities.PutIdentity(ctx, phone.SignalAddress().String(), [32]byte(d.Account.AccountSignatureKey)); err != nil {
		return err
	}
	var values []string
	args := []any{d.ID.String()}
	for _, key := range s.oneTime {
		values = append(values, fmt.Sprintf("($1, $%d, $%d, true)", len(args)+1, len(args)+2))
		args = append(args, int64(key.KeyID), key.Priv[:])
	}
	_, err := db.Exec(ctx, "INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded) VALUES "+strings.Join(values, ", "), args...)
	return err
}
