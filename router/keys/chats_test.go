package keys

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestChatsSurviveEditsOfTheFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "keys")
	chats := []string{"7@lid", "5491100000001@s.whatsapp.net", "1-2@g.us", "7@lid"}
	key, err := CreateWith(path, Grant{Name: "bot", All: true, Scopes: ChatScopes, Chats: chats})
	_, otherErr := Create(path, "other", true, nil)
	if err := errors.Join(err, otherErr, Revoke(path, "other")); err != nil {
		t.Fatal(err)
	}
	file, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	g := file.Check([]byte(key))
	if want := []string{"1-2@g.us", "5491100000001@s.whatsapp.net", "7@lid"}; !slices.Equal(g.Chats, want) {
		t.Errorf("got the chats %q, want %q", g.Chats, want)
	}
	if fields := strings.Fields(g.Line()); len(fields) != 5 {
		t.Errorf("the line is %q, want five fields", fields)
	}
}

func TestLineWithInvalidChatsIsRejected(t *testing.T) {
	t.Parallel()
	for _, fields := range []string{
		"read *", "read ,", "read 7@lid,", "read 5491100000001", "read 5491100000001@c.us", "read 7:1@lid", "read status@broadcast",
		"read 7@lid 8@lid", "7@lid", "read,control 7@lid", "webhooks 7@lid", "operator 7@lid", "metrics 7@lid",
	} {
		if _, err := Parse("bot " + strings.Repeat("0f", 32) + " * " + fields); !errors.Is(err, ErrMalformed) {
			t.Errorf("%q: got %v, want ErrMalformed", fields, err)
		}
	}
}

func TestNumberOfChatsIsBounded(t *testing.T) {
	t.Parallel()
	for n, isValid := range map[int]bool{0: false, 1: true, MaxChats: true, MaxChats + 1: false} {
		chats := make([]string, n)
		for i := range chats {
			chats[i] = fmt.Sprint(i, "@lid")
		}
		if _, err := New(&Grant{Name: "bot", All: true, Scopes: Read, Chats: chats}); (err == nil) != isValid {
			t.Errorf("%d chats: got the error %v", n, err)
		}
	}
}
