package fence_test

import (
	"context"
	"errors"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// TestRule12FenceFailureEndsTheHoldFirst checks that a write that finds the fence raised ends whatsmeow's context
// before it returns the error. whatsmeow carries on after store errors, and stops only when its context ends.
func TestRule12FenceFailureEndsTheHoldFirst(t *testing.T) {
	t.Parallel()
	url := storetest.NewSQLite(t)
	_, device, hold := storetest.PairedAccount(t, storetest.Open(t, url, "n1"), 5, 10, "5491100000001")
	storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 20)
	if hold.Context().Err() != nil {
		t.Fatal("the hold ended before the first write")
	}
	err := device.Sessions.PutSession(storetest.Context(t), "them:1", []byte("old"))
	if cause := context.Cause(hold.Context()); !errors.Is(err, ownership.ErrFenced) || !errors.Is(cause, ownership.ErrFenced) {
		t.Errorf("the write returned %v and the context ended with %v, want ErrFenced for both", err, cause)
	}
}

// A decryption fails because of the message, so the failure callback must not run.
func TestFailedDecryptionIsNotAStoreFailure(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	errBadMAC := errors.New("bad mac")
	ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Errorf("unexpected failure callback: %v", err) })
	err := device.EventBuffer.DoDecryptionTxn(ctx, func(context.Context) error { return errBadMAC })
	if !errors.Is(err, errBadMAC) || errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("got %v", err)
	}
}
