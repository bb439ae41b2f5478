package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/purge"
	"session-manager/node/store/storetest"
)

func TestRevokedKeysDifferFromExpiredOnes(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		now := time.Now()
		expired, longAgo := now.Add(-time.Hour), now.Add(-purge.ExpiredKeyRetention-time.Hour)
		for _, row := range []struct {
			name      string
			expires   time.Time
			isDeleted bool
			successor time.Time // when another key got the name; zero if none did
			want      bool
		}{
			{name: "valid"},
			{name: "expired", expires: expired},
			{name: "expired and swept", expires: longAgo, isDeleted: true},
			{name: "expired and replaced", expires: expired, successor: now},
			{name: "revoked", isDeleted: true, want: true},
			{name: "revoked before it expired", expires: expired, isDeleted: true, want: true},
			{name: "revoked and replaced", isDeleted: true, successor: now, want: true},
			{name: "replaced before it expired", expires: expired, isDeleted: true, successor: expired.Add(-time.Minute), want: true},
		} {
			k := account.Key{Name: row.name, Grants: "grants", Created: longAgo.Add(-time.Hour), Expires: row.expires}
			err := s.Keys.PutKey(ctx, k)
			if err == nil && row.isDeleted {
				_, err = s.Keys.DeleteKey(ctx, k.Name)
			}
			if err == nil && !row.successor.IsZero() {
				err = s.Keys.PutKey(ctx, account.Key{Name: k.Name, Grants: "other", Created: row.successor})
			}
			if err != nil {
				t.Fatal(err)
			}
			if _, got, err := s.Keys.KeyGrants(ctx, k); got != row.want || err != nil {
				t.Errorf("%s: got %v, %v", row.name, got, err)
			}
		}
	})
}
