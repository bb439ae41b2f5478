package store_test

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestChatLimitsLastAsLongAsTheirNumber(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		expect := func(when string, lock, quota, pause time.Time) {
			t.Helper()
			got, err := a.Restrictions.ChatLimits(ctx)
			if err != nil || !got[account.ChatLock].Equal(lock) || !got[account.ChatQuota].Equal(quota) || !got[account.ChatPause].Equal(pause) {
				t.Errorf("%s: got %v (%v), want a lock until %v, a quota until %v and a pause until %v", when, got, err, lock, quota, pause)
			}
		}
		must := func(errs ...error) {
			t.Helper()
			if err := errors.Join(errs...); err != nil {
				t.Fatal(err)
			}
		}
		lock, pause, quota, none := time.Unix(1800000000, 0), time.Unix(1850000000, 0), time.Unix(1900000000, 0), time.Time{}
		must(a.Restrictions.PutChatLimit(ctx, account.ChatLock, lock), a.Restrictions.PutChatLimit(ctx, account.ChatQuota, quota),
			a.Restrictions.PutChatLimit(ctx, account.ChatPause, pause))
		a, _, _ = storetest.PairedAccount(t, s, 5, 11, "5491100000001")
		expect("after a takeover", lock, quota, pause)
		must(a.Purge.Unlink(ctx, account.Restriction{}))
		storetest.Exec(t, s, "UPDATE clientes SET chats_limited_jid = '5491100000001:99@s.whatsapp.net'") // test devices have the same JID
		a, _, _ = storetest.PairedAccount(t, s, 5, 12, "5491100000001")
		expect("after another link", lock, quota, pause)
		must(a.Restrictions.PutChatLimit(ctx, account.ChatLock, none))
		expect("after the lock was lifted", none, quota, pause)
		must(a.Purge.Unlink(ctx, account.Restriction{}))
		a, _, _ = storetest.PairedAccount(t, s, 5, 13, "5491100000002")
		expect("with another number", none, none, none)
		must(a.Restrictions.PutChatLimit(ctx, account.ChatLock, lock))
		expect("after the new number was locked", lock, none, none)
	})
}
