package integration_test

import (
	"context"
	"errors"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/store/storetest"
)

// decryptStep does what whatsmeow does to decrypt a message. It calls midway before anything is stored.
func decryptStep(ctx context.Context, device *wastore.Device, hash [32]byte, midway func()) error {
	return device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
		ratchet, err := device.Sessions.GetSession(ctx, "them:1")
		midway()
		return errors.Join(err, device.Sessions.PutSession(ctx, "them:1", append(ratchet, '+')),
			device.EventBuffer.PutBufferedEvent(ctx, hash, []byte("text"), time.Now()))
	})
}

// A decryption is stored completely even if its connection ends. When WhatsApp redelivers the message, the next
// connection waits for that decryption and finds its plaintext.
func TestNextConnectionWaitsForARunningDecryption(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx, hash := storetest.Context(t), [32]byte{1}
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		old, disconnect := context.WithCancel(ctx)
		found := make(chan *wastore.BufferedEvent, 1)
		err := decryptStep(old, device, hash, func() {
			disconnect()
			read := make(chan struct{})
			go func() {
				defer close(read)
				event, err := device.EventBuffer.GetBufferedEvent(ctx, hash)
				if err != nil {
					t.Error(err)
				}
				found <- event
			}()
			select {
			case <-read:
			case <-time.After(100 * time.Millisecond): // gives a read that wrongly doesn't wait the time to finish
			}
		})
		if err != nil {
			t.Errorf("the decryption was interrupted: %v", err)
		}
		if event := <-found; event == nil || string(event.Plaintext) != "text" {
			t.Errorf("the next connection found %+v, want the plaintext", event)
		}
		for range 20 { // select picks at random between the free lock and the ended context
			if err := decryptStep(old, device, [32]byte{2}, func() {}); !errors.Is(err, context.Canceled) {
				t.Fatalf("a decryption that began after the disconnect returned %v", err)
			}
		}
		if ratchet, err := whatsmeowStore(s, device).GetSession(ctx, "them:1"); err != nil || string(ratchet) != "+" {
			t.Errorf("the stored ratchet is %q (%v), want one step", ratchet, err)
		}
	})
}

// whatsmeow ignores a failure to store the keys that a message carries. So the plaintext must stay for the redelivery.
func TestMessageOfAnEndedConnectionIsNotMarkedAsHandled(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx, hash := storetest.Open(t, url, "n1"), storetest.Context(t), [32]byte{1}
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		old, disconnect := context.WithCancel(ctx)
		if err := decryptStep(old, device, hash, func() {}); err != nil {
			t.Fatal(err)
		}
		disconnect()
		if err := device.EventBuffer.ClearBufferedEventPlaintext(old, hash); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want context.Canceled", err)
		}
		s.Devices.Flush(ctx)
		if event, err := device.EventBuffer.GetBufferedEvent(ctx, hash); err != nil || event == nil || string(event.Plaintext) != "text" {
			t.Errorf("the redelivery finds %+v (%v), want the plaintext", event, err)
		}
	})
}
