package whatsmeowdb

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestErrorsNameCauseAndNextStep(t *testing.T) {
	parallel(t)
	dir := t.TempDir()
	random := make([]byte, 8192)
	_, _ = rand.Read(random)
	for name, content := range map[string][]byte{"text": []byte(strings.Repeat("a letter ", 200)), "encrypted": random, "empty": nil} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	change := func(name, statement string) {
		t.Helper()
		c, db := open(t, "sqlite:"+filepath.Join(dir, name))
		fill(t, c, ana)
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
		_ = db.Close()
	}
	change("newer", "UPDATE whatsmeow_version SET version = 99, compat = 98")
	change("unpaired", "DELETE FROM whatsmeow_pre_keys")
	change("ancient", "UPDATE whatsmeow_version SET version = 7, compat = 6")
	chats, err := sql.Open("sqlite", filepath.Join(dir, "chatstorage"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = chats.Exec("CREATE TABLE chats (jid TEXT)")
	if _ = chats.Close(); err != nil {
		t.Fatal(err)
	}
	const foreign = "is not a whatsmeow database, or is encrypted. GOWA uses storages/whatsapp.db, and wuzapi uses dbdata/main.db"
	for _, c := range []struct{ url, reading, writing string }{
		{"sqlite:" + dir + "/text", foreign, foreign},
		{"sqlite:" + dir + "/encrypted", foreign, foreign},
		{"sqlite:" + dir + "/chatstorage", foreign, foreign + ". If this is the right database, start the gateway once"},
		{"sqlite:" + dir + "/empty", foreign, ""},
		{"sqlite:" + dir + "/nothing/there", "does not exist", "does not exist"},
		{"sqlite:" + dir, "is a directory; specify the database file in it", "is a directory; specify the database file in it"},
		{"sqlite:" + dir + "/newer", "newer has schema version 99 (compatible with 98 and later), but this release supports only",
			"update session-manager"},
		{"sqlite:" + dir + "/unpaired", ana.String() + " was never fully linked (it has no pre-keys); link it again", "is already in "},
		{"sqlite:" + dir + "/ancient", "has an old schema that can't be upgraded", "start a newer release of the gateway once, then stop it"},
		{"mysql://root:hidden@host/db", `unsupported database type "mysql"`, `unsupported database type "mysql"`},
		{"postgres://u:hidden@:x/db", "use postgres://USER@HOST:PORT/DATABASE", "use postgres://USER@HOST:PORT/DATABASE"},
		{withPassword(t, servers.URL(t)), foreign, foreign},
	} {
		from, err := Open(t.Context(), c.url, Options{})
		if err == nil {
			err = from.Read(t.Context(), ana, ignore)
			_ = from.Close()
		}
		wantError(t, "reading "+c.url, err, c.reading)
		to, err := OpenDestination(t.Context(), c.url)
		if err == nil {
			err = to.Put(t.Context(), ana, noRows)
			_ = to.Close()
		}
		wantError(t, "writing "+c.url, err, c.writing)
	}
}

func withPassword(t *testing.T, text string) string {
	t.Helper()
	u, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.UserPassword(u.User.Username(), "hidden")
	return u.String()
}

func wantError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if got := fmt.Sprint(err); want == "" && err != nil || !strings.Contains(got, want) || strings.Contains(got, "hidden") {
		t.Errorf("%s: got %v, want %q", what, err, want)
	}
}
