package integration_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/libsignal/ecc"
	"go.mau.fi/libsignal/keys/identity"
	"go.mau.fi/libsignal/keys/prekey"
	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/libsignal/session"
	"go.mau.fi/libsignal/state/record"
	"go.mau.fi/libsignal/util/optional"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/internal/signalrecord"
	"session-manager/node/store/storetest"
)

var serializer = wastore.SignalProtobufSerializer

// signalPeer is a device that exchanges Signal messages with another device.
type signalPeer struct {
	*wastore.Device
	t    *testing.T
	peer *protocol.SignalAddress
}

// bundle returns the keys with which the other device can start a session.
func (c *signalPeer) bundle() *prekey.Bundle {
	c.t.Helper()
	key, err := c.PreKeys.GenOnePreKey(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return prekey.NewBundle(c.RegistrationID, 0, optional.NewOptionalUint32(key.KeyID), c.SignedPreKey.KeyID, ecc.NewDjbECPublicKey(*key.Pub),
		ecc.NewDjbECPublicKey(*c.SignedPreKey.Pub), *c.SignedPreKey.Signature, identity.NewKey(ecc.NewDjbECPublicKey(*c.IdentityKey.Pub)))
}

func (c *signalPeer) builder() *session.Builder {
	return session.NewBuilderFromSignal(c.Device, c.peer, serializer)
}

func (c *signalPeer) cipher() *session.Cipher { return session.NewCipher(c.builder(), c.peer) }

func (c *signalPeer) startSession(bundle *prekey.Bundle) {
	c.t.Helper()
	if err := c.builder().ProcessBundle(c.t.Context(), bundle); err != nil {
		c.t.Fatal(err)
	}
}

func (c *signalPeer) encrypt(text string) protocol.CiphertextMessage {
	c.t.Helper()
	m, err := c.cipher().Encrypt(c.t.Context(), []byte(text))
	if err != nil {
		c.t.Fatal(err)
	}
	return m
}

// decrypt decrypts a message the way whatsmeow does.
func (c *signalPeer) decrypt(m protocol.CiphertextMessage) (plain []byte, err error) {
	err = c.EventBuffer.DoDecryptionTxn(c.t.Context(), func(ctx context.Context) (err error) {
		defer func() {
			if err == nil {
				err = c.EventBuffer.PutBufferedEvent(ctx, sha256.Sum256(m.Serialize()), plain, time.Now())
			}
		}()
		if m.Type() == protocol.PREKEY_TYPE {
			m, err := protocol.NewPreKeySignalMessageFromBytes(m.Serialize(), serializer.PreKeySignalMessage, serializer.SignalMessage)
			if err != nil {
				return err
			}
			plain, err = c.cipher().DecryptMessage(ctx, m)
			return err
		}
		m, err := protocol.NewSignalMessageFromBytes(m.Serialize(), serializer.SignalMessage)
		if err != nil {
			return err
		}
		plain, err = c.cipher().Decrypt(ctx, m)
		return err
	})
	return plain, err
}

// TestSimultaneousSessionStartLosesNoMessage checks the case in which both sides start a session at the same time, and
// their messages keep crossing, each in the other's session.
func TestSimultaneousSessionStartLosesNoMessage(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, one, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, two, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		a, b := &signalPeer{one, t, protocol.NewSignalAddress("two", 0)}, &signalPeer{two, t, protocol.NewSignalAddress("one", 0)}
		bundleA, bundleB := a.bundle(), b.bundle()
		a.startSession(bundleB)
		b.startSession(bundleA)
		for n := range 8 {
			fromA, fromB := a.encrypt(fmt.Sprint("a", n)), b.encrypt(fmt.Sprint("b", n))
			if plain, err := b.decrypt(fromA); err != nil || string(plain) != fmt.Sprint("a", n) {
				t.Errorf("message %d from a: %q, %v", n, plain, err)
			}
			if plain, err := a.decrypt(fromB); err != nil || string(plain) != fmt.Sprint("b", n) {
				t.Errorf("message %d from b: %q, %v", n, plain, err)
			}
		}
		for _, c := range []*signalPeer{a, b} {
			ratchet, err := c.Sessions.GetSession(t.Context(), c.peer.String())
			if err != nil || len(signalrecord.Parse(ratchet).PreviousStates) != 1 {
				t.Errorf("want exactly one previous session state: %v", err)
			}
		}
	})
}

// advanceRatchet returns a ratchet after one more message was encrypted.
func advanceRatchet(t *testing.T, ratchet []byte) []byte {
	t.Helper()
	r, err := record.NewSessionFromBytes(ratchet, serializer.Session, serializer.State)
	if err != nil {
		t.Fatal(err)
	}
	r.SessionState().SetSenderChainKey(r.SessionState().SenderChainKey().NextKey())
	return r.Serialize()
}

func TestIsNextStep(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	_, one, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	_, two, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
	a, b := &signalPeer{one, t, protocol.NewSignalAddress("two", 0)}, &signalPeer{two, t, protocol.NewSignalAddress("one", 0)}
	stored := func() []byte {
		return []byte(storetest.Column(t, s, "SELECT session FROM whatsmeow_sessions WHERE their_id = 'two:0'")[0])
	}
	a.startSession(b.bundle())
	started := stored()
	a.encrypt("one")
	sent := stored()
	a.startSession(b.bundle())
	restarted := stored()
	a.encrypt("two")
	again := stored()
	for name, c := range map[string]struct {
		before, after []byte
		follows       bool
	}{
		"the first session":                     {nil, started, true},
		"a message":                             {started, sent, true},
		"a second session":                      {sent, restarted, true},
		"a message in the second session":       {restarted, again, true},
		"another message in the second session": {again, advanceRatchet(t, again), true},
		"two messages":                          {started, advanceRatchet(t, sent), false},
		"the same message":                      {sent, sent, false},
		"an outdated message":                   {again, sent, false},
		"an outdated session":                   {advanceRatchet(t, sent), restarted, false},
		"an older session":                      {again, started, false},
		"another first session":                 {sent, []byte(firstSession(t, s, a, b)), false},
		"an unreadable old record":              {[]byte("x"), started, true},
		"an unreadable new record":              {started, []byte("x"), true},
	} {
		if got := signalrecord.IsNextStep(c.before, c.after); got != c.follows {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// firstSession returns the ratchet of a new session with a third device.
func firstSession(t *testing.T, s *store.Store, a, b *signalPeer) string {
	t.Helper()
	stranger := &signalPeer{a.Device, t, protocol.NewSignalAddress("three", 0)}
	stranger.startSession(b.bundle())
	return storetest.Column(t, s, "SELECT session FROM whatsmeow_sessions WHERE their_id = 'three:0'")[0]
}

// TestDecryptionIsStoredAtomically checks that a group message's sender key step is stored together with its plaintext,
// and that a failed decryption stores nothing.
func TestDecryptionIsStoredAtomically(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		s.Devices.LoanTimeout = time.Millisecond // GetSession starts a loan that the next call would wait out
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		ctx, errBadMAC := storetest.Context(t), errors.New("bad mac")
		decrypt := func(n byte, outcome error) error {
			return device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
				return errors.Join(device.SenderKeys.PutSenderKey(ctx, "1203@g.us", "them:1", []byte{n}),
					device.Sessions.PutSession(ctx, "them:1", []byte{n}),
					device.EventBuffer.PutBufferedEvent(ctx, [32]byte{n}, []byte("hola"), time.Now()), outcome)
			})
		}
		if err := errors.Join(decrypt(1, nil), decrypt(2, nil)); err != nil {
			t.Fatal(err)
		}
		if err := decrypt(3, errBadMAC); !errors.Is(err, errBadMAC) {
			t.Errorf("%v, want %v", err, errBadMAC)
		}
		chain, err1 := device.SenderKeys.GetSenderKey(ctx, "1203@g.us", "them:1")
		ratchet, err2 := device.Sessions.GetSession(ctx, "them:1")
		event, err3 := device.EventBuffer.GetBufferedEvent(ctx, [32]byte{2})
		none, err4 := device.EventBuffer.GetBufferedEvent(ctx, [32]byte{3})
		if err := errors.Join(err1, err2, err3, err4); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(chain, []byte{2}) || !bytes.Equal(ratchet, []byte{2}) ||
			event == nil || string(event.Plaintext) != "hola" || none != nil {
			t.Errorf("key chain %v, ratchet %v, events %v and %v", chain, ratchet, event, none)
		}
	})
}

// whatsmeowStore returns whatsmeow's own store of a device, which has no caches and doesn't check the fence.
func whatsmeowStore(s *store.Store, device *wastore.Device) *sqlstore.SQLStore {
	return sqlstore.NewSQLStore(sqlstore.NewWithWrappedDB(s.DB.Database, nil), *device.ID)
}

func TestDecryptionDoesNotBlockOtherAccounts(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		other, otherDevice, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		hash, outside := [32]byte{1}, ctx
		all := storetest.Stores(device)
		err := all.DoDecryptionTxn(ctx, func(ctx context.Context) error {
			if _, err := storetest.Reserve(outside, other, storetest.Stores(otherDevice), account.Send{Key: "k", MessageID: "M"}); err != nil {
				return err
			}
			return errors.Join(all.PutSession(ctx, "them:1", []byte("x")), all.PutBufferedEvent(ctx, hash, []byte("text"), time.Now()))
		})
		if err != nil {
			t.Fatal(err)
		}
		if event, err := all.GetBufferedEvent(ctx, hash); err != nil || event == nil || string(event.Plaintext) != "text" {
			t.Errorf("the text: %+v, %v", event, err)
		}
		if ratchet, err := whatsmeowStore(s, device).GetSession(ctx, "them:1"); err != nil || string(ratchet) != "x" {
			t.Errorf("the ratchet: %q, %v", ratchet, err)
		}
	})
}
