package keys

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

func storedKey(t *testing.T, scopes Scopes, accounts ...ownership.Cliente) (k account.Key, secret string) {
	t.Helper()
	g := Grant{Name: "shop", Clientes: accounts, Scopes: scopes}
	secret, err := New(&g)
	if err != nil {
		t.Fatal(err)
	}
	return account.Key{Name: g.Name, Grants: g.Line()}, secret
}

func TestFormerSecretsEndOnTime(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := Admin("admin")
		k, first := storedKey(t, Send, 51)
		secrets := []string{first}
		rotate := func(overlap time.Duration) {
			secret, err := Rotate(&k, time.Now(), overlap)
			if err != nil {
				t.Fatal(err)
			}
			secrets = append(secrets, secret)
			f.setShared([]account.Key{k}, slog.New(slog.DiscardHandler))
		}
		wantValid := func(want ...bool) {
			t.Helper()
			for i, secret := range secrets {
				g := f.Check([]byte(secret))
				if (g != nil) != want[i] || g != nil && (g.Reference() != ReferenceTo(&k) || !g.Expires.IsZero()) {
					t.Fatalf("secret %d: got %+v, want valid: %v", i, g, want[i])
				}
			}
		}

		rotate(time.Minute)
		rotate(time.Hour) // neither drops nor extends the first secret
		time.Sleep(time.Minute - 1)
		wantValid(true, true, true)

		presented := f.Check([]byte(first))
		time.Sleep(time.Nanosecond)
		wantValid(false, true, true)
		if f.Current(presented) != nil {
			t.Error("a request in progress has outlived its secret")
		}

		rotate(0)
		wantValid(false, false, false, true)

		for range maxFormerSecrets {
			rotate(time.Hour)
		}
		if _, err := Rotate(&k, time.Now(), time.Hour); !errors.Is(err, errTooManySecrets) {
			t.Errorf("got %v, want too many secrets", err)
		}
		rotate(0)
	})
}

func TestOwnerAsksTheStoreAboutAKeyThatMayHaveBeenWidened(t *testing.T) {
	t.Parallel()
	f := Admin("admin")
	known, _ := storedKey(t, Send, 51)
	widened, _ := storedKey(t, Send, 51, 52)
	f.setShared([]account.Key{known}, slog.New(slog.DiscardHandler))

	for c, want := range map[ownership.Cliente]bool{52: false, 53: true} {
		got, err := f.IsRevoked(t.Context(), &revocations{grants: widened.Grants}, ReferenceTo(&known), c, Send)
		if got != want || err != nil {
			t.Errorf("account %d: got %v, %v", c, got, err)
		}
	}
}
