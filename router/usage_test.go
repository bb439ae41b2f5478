package router

import (
	"context"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// fakeTraffic has 120 accounts that send one message a day. Account 52 had a former tenant.
type fakeTraffic struct{}

func (fakeTraffic) CountedUntil(context.Context) (time.Time, error) { return time.Unix(60, 0), nil }

func (fakeTraffic) Accounts(context.Context) (all []ownership.Cliente, _ error) {
	for c := range ownership.Cliente(120) {
		all = append(all, c+1)
	}
	return all, nil
}

func (fakeTraffic) Report(_ context.Context, among []ownership.Cliente, q account.TrafficQuery) (rows []account.Traffic, _ error) {
	for _, c := range among {
		rows = append(rows, account.Traffic{Cliente: int64(c), Day: q.Since, Sent: int64(q.Until.Sub(q.Since).Hours() / 24), Received: 2})
		if c == 52 && q.WithDeleted {
			rows = append(rows, account.Traffic{Cliente: 52, DeletedAt: time.Unix(1, 0)})
		}
	}
	return rows, nil
}

func TestUsageCoversTheKeysAccountsAndWholeDays(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	apiKeys := make(map[string]string)
	for _, g := range []keys.Grant{
		{Name: "all", All: true, Scopes: keys.Read},
		{Name: "tenant", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.Read},
		{Name: "sender", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.Send},
	} {
		var err error
		if apiKeys[g.Name], err = keys.CreateWith(file, g); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })

	for _, c := range []struct {
		key, query   string
		status, rows int
		want         string
	}{
		{"all", "", 200, 121, `"deleted_at":"1970-01-01T00:00:01.000Z"`},
		{"all", "clientes=7,3,7", 200, 2, `[{"cliente_id":3,`},
		{"tenant", "", 200, 2, `"counted_until":"1970-01-01T00:01:00.000Z"`},
		{"tenant", "until=2026-03-01&by=day", 200, 2, `"day":"2026-02-01","sent":28,`},
		{"tenant", "since=2026-02-27T00:00:00Z&until=2026-03-01", 200, 2, `{"cliente_id":51,"sent":2,`},
		{"tenant", "until=2026-03-01&format=csv&separator=semicolon", 200, 0,
			"counted_until;transcribed_seconds\r\n51;;28;0;2;;1970-01-01T00:01:00.000Z;0\r\n52;"},
		{"tenant", "clientes=53", 400, 0, "clientes must be"},
		{"tenant", "since=2026-02-27T10:00:00Z", 400, 0, "since must be a date"},
		{"tenant", "until=2026-02-30", 400, 0, "until must be a date"},
		{"tenant", "since=2026-03-01&until=2026-03-01", 400, 0, "since must be before"},
		{"tenant", "by=hour", 400, 0, "by must be"},
		{"tenant", "format=xml", 400, 0, "format must be"},
		{"sender", "", 403, 0, "lacks the scope read"},
	} {
		got := fetch(t, "GET", "http://"+r.public+"/usage?"+c.query, "", "X-API-Key: "+apiKeys[c.key])
		var body struct{ Usage []any }
		_ = json.Unmarshal([]byte(got.body), &body) // anything but valid JSON has no rows
		if got.code != c.status || len(body.Usage) != c.rows || !strings.Contains(got.body, c.want) {
			t.Errorf("%q as %s: got %d %s, want %d with %d rows and %q", c.query, c.key, got.code, got.body, c.status, c.rows, c.want)
		}
	}
}
