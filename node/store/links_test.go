package store_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

// putLinkToken stores a token whose hash and request are name.
func putLinkToken(t *testing.T, s *store.Store, c ownership.Cliente, name string) account.Linkability {
	t.Helper()
	now := time.Now()
	_, state, err := s.Links.Put(storetest.Context(t),
		account.LinkToken{Hash: name, Cliente: c, Request: name, Created: now, Expires: now.Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// linkTokenGone is what wantLinkToken expects of a token that isn't found.
const linkTokenGone account.Linkability = 255

func wantLinkToken(t *testing.T, s *store.Store, name string, want account.Linkability) {
	t.Helper()
	_, got, found, err := s.Links.Find(storetest.Context(t), name)
	if !found {
		got = linkTokenGone
	}
	if err != nil || got != want {
		t.Errorf("token %s has state %d, %v; want %d", name, got, err, want)
	}
}

func TestLinkTokenEndsForGoodOnceTheAccountIsLinked(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		putLinkToken(t, s, 5, "first")
		putLinkToken(t, s, 6, "other")
		_, hold := storetest.Acquire(t, s, 5, 10)
		if err := s.Eraser.DeleteUnpaired(ctx, 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		wantLinkToken(t, s, "first", account.Linkable) // an abandoned pairing doesn't end it

		a, _, _ := storetest.PairedAccount(t, s, 5, 11, storetest.Phone(9005).User)
		wantLinkToken(t, s, "first", account.AlreadyLinked)
		if got := putLinkToken(t, s, 5, "late"); got != account.AlreadyLinked {
			t.Errorf("a linked account has state %d", got)
		}
		if err := a.Purge.Unlink(ctx, account.Restriction{}); err != nil {
			t.Fatal(err)
		}
		wantLinkToken(t, s, "first", linkTokenGone)
		wantLinkToken(t, s, "late", linkTokenGone)
		wantLinkToken(t, s, "other", account.Linkable)

		putLinkToken(t, s, 5, "second")
		storetest.Exec(t, s, "UPDATE clientes SET jid = NULL, restriction = 0 WHERE cliente = 5") // a logout without a device
		wantLinkToken(t, s, "second", account.Linkable)
	})
}

// These statements don't name the tokens, so a trigger must delete them.
func TestLinkTokenFollowsTheAccountsRow(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		const link = "jid = '549110000000' || cliente || ':1@s.whatsapp.net'"
		for i, test := range []struct {
			changes []string
			want    account.Linkability
		}{
			{[]string{link}, account.AlreadyLinked},
			{[]string{link, "jid = NULL"}, linkTokenGone},
			{[]string{link, "restriction = 406"}, account.AlreadyLinked},
			{[]string{"restriction = 406"}, account.LinkBanned},
			{[]string{"desired = 'stopped'"}, account.LinkStopped},
			{[]string{"desired = 'stopped'", "desired = 'running'"}, account.Linkable},
			{[]string{"desired = 'deleted'", "desired = 'running'"}, linkTokenGone},
		} {
			c, name := ownership.Cliente(i+1), fmt.Sprint(test.changes)
			putLinkToken(t, s, c, name)
			storetest.Exec(t, s, fmt.Sprintf("INSERT INTO clientes (cliente, created_at) VALUES (%d, 1)", c))
			for _, change := range test.changes {
				storetest.Exec(t, s, fmt.Sprintf("UPDATE clientes SET %s WHERE cliente = %d", change, c))
			}
			wantLinkToken(t, s, name, test.want)
		}
		storetest.Exec(t, s, "UPDATE clientes SET desired = 'deleted' WHERE cliente = 6")
		if _, _, err := s.Links.Put(storetest.Context(t), account.LinkToken{Hash: "h", Cliente: 6}); !errors.Is(err, account.ErrDeleted) {
			t.Errorf("an account that is being deleted: got %v", err)
		}
	})
}

func TestLinkTokensAreLimited(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		putLinkToken(t, s, 6, "other")
		for i := range account.MaxLinkTokens + 1 {
			putLinkToken(t, s, 5, fmt.Sprint(i))
		}
		putLinkToken(t, s, 5, "1") // a retry replaces no token
		wantLinkToken(t, s, "0", linkTokenGone)
		wantLinkToken(t, s, "1", account.Linkable)

		for i, want := range []bool{true, true, false} {
			if got, err := s.Links.CountPairingCode(ctx, "1", 2); err != nil || got != want {
				t.Errorf("pairing code %d: got %t, %v; want %t", i+1, got, err, want)
			}
		}
		storetest.Exec(t, s, "UPDATE link_tokens SET expires_at = 1 WHERE hash = '1'")
		wantLinkToken(t, s, "1", linkTokenGone)

		if err := s.Links.Revoke(ctx, 5); err != nil {
			t.Fatal(err)
		}
		wantLinkToken(t, s, "2", linkTokenGone)
		wantLinkToken(t, s, "other", account.Linkable)
		if err := s.Identity.PutIdentity(ctx, ownership.Identity{UUID: "cluster", Generation: 1}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Backups.AcceptBackup(ctx, dump.AcceptOptions{}); err != nil {
			t.Fatal(err)
		}
		wantLinkToken(t, s, "other", linkTokenGone)
	})
}
