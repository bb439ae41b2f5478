package integration_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func memberAddress(n int) string { return storetest.LID(100 + n).SignalAddress().String() }

// sendToMembers makes whatsmeow's calls for a message to people who are named by phone number, and all have the given identity key. It
// returns how many had another key. beforeStoring may be nil.
func (r *receiving) sendToMembers(members int, key [32]byte, beforeStoring func()) (changed int, err error) {
	device := r.device
	ctx, end := r.a.Container.BeginSend(r.t.Context(), account.Send{}, false)
	defer end()

	var addresses []string
	for n := range members {
		storetest.Must(r.t, device.Sessions.MigratePNToLID(ctx, storetest.Phone(100+n), storetest.LID(100+n)))
		addresses = append(addresses, memberAddress(n))
	}
	ratchets, err := device.Sessions.GetManySessions(ctx, addresses)
	storetest.Must(r.t, err)

	for _, address := range addresses {
		isTrusted := func() bool {
			trusted, err := device.Identities.IsTrustedIdentity(ctx, address, key)
			storetest.Must(r.t, err)
			return trusted
		}
		if !isTrusted() {
			changed++
			storetest.Must(r.t, device.Identities.DeleteIdentity(ctx, address))
		}
		if !isTrusted() {
			r.t.Errorf("the deleted key of %s still counts", address)
		}
		storetest.Must(r.t, device.Identities.PutIdentity(ctx, address, key))
		ratchets[address] = fmt.Appendf(nil, "%s+step", ratchets[address])
	}

	if beforeStoring != nil {
		beforeStoring()
	}
	return changed, device.Sessions.PutManySessions(ctx, ratchets)
}

func TestSendTakesNoStatementPerMember(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		check := func(when string, limit cost) {
			got := r.costOf(func() {
				_, err := r.sendToMembers(500, [32]byte{1}, nil)
				storetest.Must(t, err)
			})
			if got.reads > limit.reads || got.writes > limit.writes || got.commits > limit.commits {
				t.Errorf("%s: got %+v, want at most %+v", when, got, limit)
			}
		}

		check("first", cost{3, 3, 3}) // SQLite logs the write of the keys twice: when it is queued, and when it runs
		r.takeOver()
		check("after a takeover", cost{4, 1, 1}) // also the account's encryption key
		check("later", cost{1, 1, 1})
	})
}

func TestSendReplacesChangedIdentityKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		for i, step := range []struct{ key, changed int }{{1, 0}, {2, 20}, {2, 0}, {1, 20}} {
			if changed, err := r.sendToMembers(20, [32]byte{byte(step.key)}, nil); changed != step.changed || err != nil {
				t.Errorf("send %d: got %d changed keys, %v; want %d", i, changed, err, step.changed)
			}
			r.takeOver()
		}
	})
}

func TestSendStoresNothingIfItsIdentityKeysFail(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		before := storetest.DumpTables(t, r.s)
		restore := rejectIdentityKeys(t, r.s)
		_, err := r.sendToMembers(20, [32]byte{1}, nil)
		restore()
		if err == nil || storetest.DumpTables(t, r.s) != before {
			t.Errorf("rejected keys: got %v, want an error and no change", err)
		}

		changed, err := r.sendToMembers(20, [32]byte{2}, func() {
			r.takeOver()
			before = storetest.DumpTables(t, r.s)
		})
		if changed > 0 {
			t.Errorf("%d rejected keys were cached", changed)
		}
		if !errors.Is(err, ownership.ErrFenced) || storetest.DumpTables(t, r.s) != before {
			t.Errorf("a stale owner: got %v, want ErrFenced and no change", err)
		}
	})
}

func TestSendMovesKeysFromPhoneNumbersToLIDs(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		r := newReceiving(t, url, "contact")
		inner := whatsmeowStore(r.s, r.device)
		former := func(n int) string { return storetest.Phone(100 + n).SignalAddress().String() }
		storetest.Must(t, inner.PutSession(r.conn, former(1), []byte("old")))
		storetest.Must(t, inner.PutIdentity(r.conn, former(2), [32]byte{9}))
		storetest.Must(t, inner.PutSenderKey(r.conn, "1@g.us", former(3), []byte("chain")))

		if changed, err := r.sendToMembers(20, [32]byte{1}, nil); changed != 1 || err != nil {
			t.Errorf("got %d changed keys, %v; want the one that was moved", changed, err)
		}
		if got, err := inner.GetSession(r.conn, memberAddress(1)); string(got) != "old+step" {
			t.Errorf("got the ratchet %q, %v", got, err)
		}
		if got, err := inner.GetSenderKey(r.conn, "1@g.us", memberAddress(3)); string(got) != "chain" {
			t.Errorf("got the sender key %q, %v", got, err)
		}
	})
}

func TestPrefetchedTokensTakeOneQuery(t *testing.T) {
	t.Parallel()
	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		r := newReceivingOn(t, s, "contact")
		tokens := r.device.PrivacyTokens.(interface {
			wastore.PrivacyTokenStore
			PrefetchTokens(context.Context, map[types.JID]types.JID) error
		})
		stored := wastore.PrivacyToken{User: storetest.Phone(11), Token: []byte("token"), Timestamp: time.Now()}
		storetest.Must(t, tokens.PutPrivacyTokens(r.conn, stored))
		users := map[types.JID]types.JID{storetest.LID(11): storetest.Phone(11), storetest.LID(12): storetest.Phone(12)}

		got := r.costOf(func() {
			storetest.Must(t, tokens.PrefetchTokens(r.conn, users))
			for lid, pn := range users {
				token, err := tokens.GetPrivacyToken(r.conn, lid)
				if found := token != nil && string(token.Token) == "token"; found != (pn == stored.User) || err != nil {
					t.Errorf("%s: got %+v, %v", lid, token, err)
				}
			}
		})
		if got.reads != 1 {
			t.Errorf("got %+v, want 1 read", got)
		}
	})
}
