package keys

import (
	"context"
	"encoding/hex"
	"errors"
	"log/slog"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// revocations is a store that gives a fixed answer, and records the questions.
type revocations struct {
	Store
	grants  string
	revoked bool
	err     error
	asked   []account.Key
}

func (s *revocations) KeyGrants(_ context.Context, k account.Key) (string, bool, error) {
	s.asked = append(s.asked, k)
	return s.grants, s.revoked, s.err
}

// openWithKey returns a keys file with one key, named shop.
func openWithKey(t *testing.T) (f *File, key string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys")
	key, err := Create(path, "shop", true, nil)
	if err == nil {
		f, err = Open(path)
	}
	if err != nil {
		t.Fatal(err)
	}
	return f, key
}

func TestKeyFromAFileIsRevokedIfTheFileLacksIt(t *testing.T) {
	t.Parallel()
	f, key := openWithKey(t)
	replaced, _ := openWithKey(t)
	g := f.Check([]byte(key))
	if ref := g.Reference(); strings.Contains(ref, key) || strings.Contains(ref, hex.EncodeToString(g.hash[:4])) {
		t.Errorf("the reference %q reveals the key or its hash", ref)
	}
	for _, row := range []struct {
		name string
		file *File
		g    *Grant
		want bool
	}{
		{"valid", f, g, false}, {"another key with its name", replaced, g, true}, {"no file", nil, g, false}, {"no key", f, nil, false},
	} {
		if got, err := row.file.IsRevoked(t.Context(), nil, row.g.Reference(), 51, Send); got != row.want || err != nil {
			t.Errorf("%s: got %v, %v", row.name, got, err)
		}
	}
}

func TestClusterKeyIsRevokedOnlyIfTheStoreSaysSo(t *testing.T) {
	t.Parallel()
	newKey := func(created time.Time) (account.Key, string) {
		g := Grant{Name: "bot", All: true, Scopes: Send}
		key, err := New(&g)
		if err != nil {
			t.Fatal(err)
		}
		return account.Key{Name: g.Name, Grants: g.Line(), Created: created, Expires: time.UnixMicro(4e15)}, key
	}
	stored, key := newKey(time.UnixMicro(1e15))
	successor, _ := newKey(time.UnixMicro(1e15 + 1))
	f, _ := openWithKey(t)
	log := slog.New(slog.DiscardHandler)
	f.setShared([]account.Key{stored}, log)
	ref := f.Check([]byte(key)).Reference()
	if got, err := f.IsRevoked(t.Context(), nil, ref, 51, Send); got || err != nil {
		t.Errorf("a key in memory: got %v, %v", got, err)
	}

	f.setShared([]account.Key{successor}, log)
	want := account.Key{Name: stored.Name, Created: stored.Created, Expires: stored.Expires}
	for _, file := range []*File{f, nil} {
		for _, store := range []*revocations{{revoked: true}, {}, {err: errors.New("unavailable")}} {
			got, err := file.IsRevoked(t.Context(), store, ref, 51, Send)
			if got != store.revoked || err != store.err || len(store.asked) != 1 || !reflect.DeepEqual(store.asked[0], want) {
				t.Errorf("got %v, %v from %+v", got, err, store)
			}
		}
	}
}
