package keys

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestCreateCheckRevoke(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	all, err := Create(path, "hub", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	some, err := Create(path, "front-end", false, []ownership.Cliente{7, 51})
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(text), all) || strings.Contains(string(text), some) {
		t.Error("the file contains a key in plain text")
	}
	if info, _ := os.Stat(path); info.Mode().Perm() != 0o600 {
		t.Errorf("file mode = %v, want 0600", info.Mode())
	}
	f, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	if g := f.Check([]byte(all)); g == nil || g.Name != "hub" || !g.Allows(1) {
		t.Errorf("hub: %+v", g)
	}
	if g := f.Check([]byte(some)); g == nil || !g.Allows(51) || !g.Allows(7) || g.Allows(8) {
		t.Errorf("front-end: %+v", g)
	}
	for _, wrong := range []string{"", "smk_", all + "x", all[:len(all)-1], "hub"} {
		if g := f.Check([]byte(wrong)); g != nil {
			t.Errorf("%q was accepted as the key %s", wrong, g.Name)
		}
	}
	if _, err := Create(path, "hub", true, nil); !errors.Is(err, ErrNameTaken) {
		t.Errorf("duplicate name: got %v, want ErrNameTaken", err)
	}
	if err := Revoke(path, "nobody"); !errors.Is(err, ErrUnknownName) {
		t.Errorf("unknown name: %v", err)
	}
	if err := Revoke(path, "hub"); err != nil {
		t.Fatal(err)
	}
	again, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	if again.Check([]byte(all)) != nil || again.Check([]byte(some)) == nil {
		t.Error("Revoke did not remove exactly one key")
	}
}

func TestWatchPicksUpRevocation(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	key, err := Create(path, "hub", true, nil)
	if err != nil {
		t.Fatal(err)
	}
	f, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var follow sync.WaitGroup
	follow.Go(func() { f.Watch(ctx, time.Millisecond, slog.New(slog.DiscardHandler)) })
	defer follow.Wait()
	defer cancel()
	if err := Revoke(path, "hub"); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the revoked key to be rejected", func() bool { return f.Check([]byte(key)) == nil })
}

func TestParseRejectsMalformedLines(t *testing.T) {
	hash := strings.Repeat("ab", 32)
	for text, want := range map[string]string{
		"hub\n":                                     "line 1: expected NAME",
		"# fine\n\nhub " + hash + " 5x\n":           "line 3",
		"hub " + hash[2:] + " *\n":                  "not a SHA-256",
		"h/b " + hash + " *\n":                      "letters",
		"hub " + hash + " *\nhub " + hash + " 51\n": "line 2: a key with that name",
		"hub " + hash + " 0\n":                      "must be a positive integer",
		"hub " + hash + " * read,write\n":           `unknown scope "write"`,
		"hub " + hash + " 51 operator\n":            "requires a key for all accounts",
	} {
		if _, err := Parse(text); !errors.Is(err, ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
	s, err := Parse("# keys\nhub " + hash + " 9,2,9\n")
	if err != nil || s.String() != "hub "+hash+" 2,9\n" {
		t.Errorf("got %q, %v", s.String(), err)
	}
}

// The fourth field lists the scopes of a key in any order; without it, the key has all scopes. Permissions that the previous
// release knows are written in its format.
func TestScopes(t *testing.T) {
	hash := strings.Repeat("ab", 32)
	for _, row := range []struct {
		line    string
		want    Scopes
		written string // after the hash
	}{
		{"51", TenantScopes, "51"},
		{"*", TenantScopes | Operator, "*"},
		{"* read,send,control,webhooks", TenantScopes, "* read,send,control,webhooks"},
		{"51 webhooks,control,send,read", TenantScopes, "51"},
		{"51 send,read", Read | Send, "51 read,send"},
		{"* operator", Operator, "* operator"},
		{"* operator,webhooks,control,send,read", TenantScopes | Operator, "*"},
	} {
		s, err := Parse("hub " + hash + " " + row.line + "\n")
		if err != nil || s[0].Scopes != row.want || s.String() != "hub "+hash+" "+row.written+"\n" {
			t.Errorf("%s: %v, %v", row.line, s, err)
		}
	}
	if _, err := CreateWith(filepath.Join(t.TempDir(), "keys"), Grant{Name: "none", All: true}); err == nil {
		t.Error("created a key without a scope")
	}
}
