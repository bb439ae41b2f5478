package store_test

import (
	"maps"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestInvitedAccountsAreListedInPages(t *testing.T) {
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenBootstrapped(t, url)
		for _, statement := range []string{
			`INSERT INTO settings (cliente, settings, label) VALUES (2, '{}', 'Shop'), (4, '{}', ''), (5, '{}', ''), (8, '{}', 'Unlinked')`,
			`INSERT INTO webhooks (id, cliente, active, config) VALUES ('a', 0, true, '{}'), ('b', 3, true, '{}'), ('c', 3, true, '{}')`,
			`INSERT INTO link_tokens (hash, cliente, request, salt, api_key, seconds, created_at, expires_at)
				VALUES ('valid', 4, '', '', '', 1, 1, 9000000000000000), ('expired', 5, '', '', '', 1, 1, 2)`,
			`INSERT INTO plans (cliente, suspended_at, retention_seconds, storage_bytes, min_send_pace_ms, max_new_chats_per_day)
				VALUES (6, 1, 0, 0, 0, 0)`,
			`INSERT INTO clientes (cliente, created_at, paired, desired)
				VALUES (2, 1, false, 'running'), (7, 1, false, 'running'), (8, 1, true, 'running'), (9, 1, true, 'deleted')`,
		} {
			storetest.Exec(t, s, statement)
		}
		want := map[int64]account.Setup{
			1: {APIKey: true}, 2: {Settings: true}, 3: {Webhook: true}, 4: {LinkingURL: true}, 5: {},
			6: {Plan: true, APIKey: true}, 9: {APIKey: true},
		}

		for _, limit := range []int{1, 2, 50} {
			got := make(map[int64]account.Setup)
			for after, more := int64(0), true; more; {
				page, err := s.Accounts.Invited(t.Context(), []ownership.Cliente{9, 8, 6, 1, 6}, ownership.Cliente(after), limit)
				storetest.Must(t, err)
				for _, e := range page {
					if e.Cliente <= after {
						t.Fatalf("got account %d after %d", e.Cliente, after)
					}
					if e.Plan.Suspended != (e.Cliente == 6) {
						t.Errorf("account %d has the plan %+v", e.Cliente, e.Plan)
					}
					got[e.Cliente] = *e.Setup
					after = e.Cliente
				}
				more = len(page) == limit
			}
			if !maps.Equal(got, want) {
				t.Errorf("in pages of %d: got %+v, want %+v", limit, got, want)
			}
		}
	})
}
