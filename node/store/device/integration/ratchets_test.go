package integration_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/whatsmeow/types"
	"golang.org/x/sync/errgroup"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	devicestore "session-manager/node/store/device"
	"session-manager/node/store/internal/signalrecord"
	"session-manager/node/store/storetest"
)

// TestDecryptionWaitsForASend checks that a send locks its ratchets from loading until storing them. A decryption
// waits, and then sees the stored ratchets.
func TestDecryptionWaitsForASend(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	for _, storesRatchets := range []bool{true, false} { // false: whatsmeow gives up before it stores them
		ctx, ended := a.Container.BeginSend(storetest.Context(t), account.Send{Key: "k", MessageID: "M"}, storesRatchets)
		if _, err := device.Sessions.GetManySessions(ctx, []string{"them:1"}); err != nil {
			t.Fatal(err)
		}
		started, saw, done := make(chan struct{}), make(chan string, 1), make(chan error, 1)
		go func() {
			close(started)
			done <- device.EventBuffer.DoDecryptionTxn(storetest.Context(t), func(ctx context.Context) error {
				ratchet, err := device.Sessions.GetSession(ctx, "them:1")
				saw <- string(ratchet)
				return errors.Join(err, device.Sessions.PutSession(ctx, "them:1", append(ratchet, " and received"...)),
					device.EventBuffer.PutBufferedEvent(ctx, [32]byte{byte(len(ratchet))}, []byte("text"), time.Now()))
			})
		}()
		<-started
		select {
		case <-saw:
			t.Fatal("a decryption ran while a send held the ratchets")
		case <-time.After(20 * time.Millisecond): // gives a decryption that wrongly doesn't wait the time to run
		}
		want := "sent and received"
		if storesRatchets {
			want = "sent"
			if err := device.Sessions.PutManySessions(ctx, map[string][]byte{"them:1": []byte("sent")}); err != nil {
				t.Fatal(err)
			}
		}
		ended()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if got := <-saw; got != want {
			t.Errorf("the decryption saw %q, want %q", got, want)
		}
	}
}

// TestRetriesAndSendsUseDistinctKeys checks that a ratchet that is loaded alone, as whatsmeow does for a retry receipt,
// is locked until it is stored. Sends and other retries wait and then advance the stored ratchet, so none is rejected
// and each message has its own key.
func TestRetriesAndSendsUseDistinctKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		s.Devices.LoanTimeout = testwait.Timeout // no loan may expire, even on a slow machine
		one, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		a, b := &signalPeer{device, t, protocol.NewSignalAddress("two", 0)}, &signalPeer{other, t, protocol.NewSignalAddress("one", 0)}
		a.startSession(b.bundle())
		counters := make(chan uint32, 16)
		record := func(m protocol.CiphertextMessage, err error) error {
			if err == nil {
				counters <- m.(*protocol.PreKeySignalMessage).WhisperMessage().Counter()
			}
			return err
		}
		var work errgroup.Group
		for n := range 8 {
			work.Go(func() error { return record(a.cipher().Encrypt(ctx, []byte("again"))) })
			work.Go(func() error {
				sending, ended := one.Container.BeginSend(ctx, account.Send{Key: fmt.Sprint(n), MessageID: fmt.Sprint(n)}, true)
				defer ended()
				_, cached, err := device.WithCachedSessions(sending, []string{a.peer.String()})
				if err != nil {
					return err
				}
				return errors.Join(record(a.cipher().Encrypt(cached, []byte("sent"))), device.PutCachedSessions(cached))
			})
		}
		if err := work.Wait(); err != nil {
			t.Fatal(err)
		}
		close(counters)
		used := make(map[uint32]bool)
		for counter := range counters {
			used[counter] = true
		}
		if len(used) != 16 {
			t.Errorf("16 messages have %d keys", len(used))
		}
	})
}

// TestRatchetLoanExpires checks that a retry that gives up after loading its ratchet doesn't block others for long. If
// it stores the ratchet late and others have advanced it, the store rejects the write and the retry receipt isn't
// acknowledged. Otherwise the late write succeeds.
func TestRatchetLoanExpires(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	s.Devices.LoanTimeout = 10 * time.Millisecond
	one, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	_, other, _ := storetest.PairedAccount(t, s, 6, 11, "5491100000002")
	a, b := &signalPeer{device, t, protocol.NewSignalAddress("two", 0)}, &signalPeer{other, t, protocol.NewSignalAddress("one", 0)}
	a.startSession(b.bundle())
	failures := 0
	ctx := one.Guard.OnFailure(storetest.Context(t), func(error) { failures++ })
	load := func() []byte {
		t.Helper()
		ratchet, err := device.Sessions.GetSession(ctx, a.peer.String())
		if err != nil {
			t.Fatal(err)
		}
		return ratchet
	}
	put := func(ratchet []byte) error { return device.Sessions.PutSession(ctx, a.peer.String(), ratchet) }

	first := load()
	second := load() // waits until the previous loan ends
	if err := put(advanceRatchet(t, second)); err != nil {
		t.Errorf("storing without an intervening step: %v", err)
	}
	if err := put(advanceRatchet(t, first)); !errors.Is(err, devicestore.ErrRatchetMoved) || !errors.Is(err, context.Canceled) ||
		failures != 1 {
		t.Errorf("after another retry: got %v and %d callbacks, want ErrRatchetMoved and 1", err, failures)
	}
	late := load()
	if err := device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error { // also waits until the loan ends
		ratchet, err := device.Sessions.GetSession(ctx, a.peer.String())
		return errors.Join(err, device.Sessions.PutSession(ctx, a.peer.String(), advanceRatchet(t, ratchet)))
	}); err != nil {
		t.Fatal(err)
	}
	if err := put(advanceRatchet(t, late)); !errors.Is(err, devicestore.ErrRatchetMoved) || failures != 2 {
		t.Errorf("after a decryption: got %v and %d callbacks, want ErrRatchetMoved and 2", err, failures)
	}
	late = load()
	if _, err := device.Sessions.GetManySessions(ctx, nil); err != nil { // waits until the loan ends, and advances nothing
		t.Fatal(err)
	}
	if err := put(advanceRatchet(t, late)); err != nil {
		t.Errorf("storing after the loan expired, without an intervening step: %v", err)
	}
	if at := signalrecord.Parse(load()).SessionState.SenderChain.ChainKey.Index; at != 3 {
		t.Errorf("the ratchet is at %d, want 3", at)
	}
}

// TestMessageEncryptedForNoDeviceIsNotSent checks that the context ends for a message that could not be encrypted for any
// device, because whatsmeow would send it anyway.
func TestMessageEncryptedForNoDeviceIsNotSent(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	for _, encrypted := range []bool{false, true} {
		sending, ended := a.Container.BeginSend(ctx, account.Send{Key: fmt.Sprint(encrypted), MessageID: "M"}, true)
		getToken := func() {
			_, _ = device.PrivacyTokens.GetPrivacyToken(sending, types.JID{User: "them", Server: types.HiddenUserServer})
		}
		getToken() // whatsmeow reads the token first for a new contact
		if sending.Err() != nil {
			t.Fatal("the context ended before the encryption")
		}
		if _, err := device.Sessions.GetManySessions(sending, []string{"them:1"}); err != nil {
			t.Fatal(err)
		}
		if encrypted {
			if err := device.Sessions.PutManySessions(sending, map[string][]byte{"them:1": []byte("x")}); err != nil {
				t.Fatal(err)
			}
		}
		getToken()
		if ended := sending.Err() != nil; ended == encrypted {
			t.Errorf("encrypted is %v and context ended is %v, want them to differ", encrypted, ended)
		}
		ended()
	}
}

func TestRolledBackRatchetIsNotCached(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	if err := device.Sessions.PutSession(ctx, "them:1", []byte("one")); err != nil {
		t.Fatal(err)
	}
	errBadMAC := errors.New("bad mac")
	err := device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
		return errors.Join(device.Sessions.PutSession(ctx, "them:1", []byte("two")), errBadMAC)
	})
	if !errors.Is(err, errBadMAC) {
		t.Fatal(err)
	}
	if ratchet, err := device.Sessions.GetSession(ctx, "them:1"); err != nil || string(ratchet) != "one" {
		t.Errorf("%q, %v", ratchet, err)
	}
}
