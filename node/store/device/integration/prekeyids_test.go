package integration_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/util/keys"

	"session-manager/node/store/storetest"
)

// An interrupted login may commit its prekeys while the next login stores its own under the same IDs.
func TestPreKeyIDsSkipALateCommit(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		late := bytes.Repeat([]byte{64}, 32)
		last := uint32(0)
		for i, get := range []func() (*keys.PreKey, error){
			func() (*keys.PreKey, error) {
				list, err := device.PreKeys.GetOrGenPreKeys(ctx, 2)
				if err != nil {
					return nil, err
				}
				return list[1], nil
			},
			func() (*keys.PreKey, error) { return device.PreKeys.GenOnePreKey(ctx) },
		} {
			tx, err := s.DB.Pool.BeginTx(ctx, nil)
			if err == nil && s.DB.Kind() == "postgres" {
				_, err = tx.ExecContext(ctx, "SET LOCAL idle_in_transaction_session_timeout = 0")
			}
			if err == nil {
				_, err = tx.ExecContext(ctx, "INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded) VALUES ($1, $2, $3, false)",
					device.ID.String(), last+1, late)
			}
			if err != nil {
				t.Fatal(err)
			}
			committed := make(chan error)
			time.AfterFunc(200*time.Millisecond, func() { committed <- tx.Commit() })
			key, err := get()
			if err := errors.Join(err, <-committed); err != nil || key.KeyID <= last+1 {
				t.Fatalf("call %d: %+v, %v", i, key, err)
			}
			last = key.KeyID
		}
	})
}

func TestPreKeyIDsContinue(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		list, err := device.PreKeys.GetOrGenPreKeys(ctx, 812)
		if err != nil || len(list) != 812 || list[0].KeyID != 1 || list[811].KeyID != 812 {
			t.Fatalf("%d keys, %v", len(list), err)
		}
		again, err := device.PreKeys.GetOrGenPreKeys(ctx, 812)
		if err != nil || len(again) != 812 {
			t.Fatalf("%d keys again, %v", len(again), err)
		}
		for i := range list {
			if again[i].KeyID != list[i].KeyID || *again[i].Priv != *list[i].Priv || *again[i].Pub != *list[i].Pub {
				t.Fatalf("key %d changed when it was stored", list[i].KeyID)
			}
		}
		if err := device.PreKeys.MarkPreKeysAsUploaded(ctx, 812); err != nil {
			t.Fatal(err)
		}
		if one, err := device.PreKeys.GenOnePreKey(ctx); err != nil || one.KeyID != 813 {
			t.Errorf("got %+v, %v", one, err)
		}
	})
}
