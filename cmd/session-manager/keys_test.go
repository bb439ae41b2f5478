package main

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
)

func TestKeysMakeLimitsAKeyToChats(t *testing.T) {
	file := filepath.Join(t.TempDir(), "keys")
	for _, row := range []struct {
		name    string
		flags   []string
		problem string
	}{
		{"bot", []string{"--chats", "+54 9 11 0000-0001, 120363000000000001@g.us,5491100000001@c.us"}, ""},
		{"reader", []string{"--chats", "7@lid", "--scopes", "read"}, ""},
		{"shop", nil, ""},
		{"empty", []string{"--chats", ""}, "--chats: "},
		{"name", []string{"--chats", "Ana"}, "--chats: "},
		{"control", []string{"--chats", "7@lid", "--scopes", "read,control"}, "only the scopes read and send"},
	} {
		var out, errOut bytes.Buffer
		code := run(append([]string{"keys", "make", "--file", file, "--name", row.name, "--clientes", "51"}, row.flags...), &out, &errOut)
		want := 0
		if row.problem != "" {
			want = 2
		}
		if code != want || !strings.Contains(errOut.String(), row.problem) {
			t.Errorf("%s: got exit code %d and %q, want %d and %q", row.name, code, errOut.String(), want, row.problem)
		}
	}
	const want = `NAME    CLIENTES  SCOPES                      CHATS
bot     51        read,send                   120363000000000001@g.us,5491100000001@s.whatsapp.net
reader  51        read                        7@lid
shop    51        read,send,control,webhooks  *
`
	var out bytes.Buffer
	if code := run([]string{"keys", "list", "--file", file}, &out, &out); code != 0 || out.String() != want {
		t.Errorf("got exit code %d and\n%s\nwant\n%s", code, out.String(), want)
	}
}
