package router

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/router/keys"
)

// A key that is revoked, or loses its scope, while the body arrives cannot complete the request.
func TestKeyIsCheckedAgainAfterTheBody(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "keys")
	if _, err := keys.Create(path, "other", true, nil); err != nil {
		t.Fatal(err)
	}
	set, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var background sync.WaitGroup
	defer background.Wait()
	defer stop()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	withKeys := func(c *Config) { c.Keys, c.Limits.ReadTimeout = set, time.Minute }
	local := startOwner(t, withKeys)
	local.fixture.session = session
	forwarding := start(t, ownedBy(local.peer), withKeys)
	background.Go(func() { set.Watch(ctx, time.Millisecond, slog.New(slog.DiscardHandler)) })

	upload, multipart := form([]byte("%PDF-1.4"), "to=5491100000002", "type=document")
	const plain = "Content-Type: application/json"
	for i, row := range []struct {
		node                *testNode
		route, header, body string
		status              int // 401 if the key is revoked, 403 if it loses the scope
	}{
		{local, "POST /send", plain, body, 401},
		{local, "POST /send", multipart, upload, 401},
		{local, "POST /send", multipart, upload, 403},
		{local, "POST /v22.0/51/media", multipart, upload, 401},
		{local, "PUT /messages/3EB0A", plain, `{"chat":"5491100000002","message":"new"}`, 401},
		{forwarding, "POST /send", multipart, upload, 401},
	} {
		name := fmt.Sprint("shop", i)
		key, err := keys.CreateWith(path, keys.Grant{Name: name, All: true, Scopes: keys.Send})
		if err != nil {
			t.Fatal(err)
		}
		testwait.Eventually(t, "the key to be loaded", func() bool { return set.Check([]byte(key)) != nil })
		conn, server := net.Pipe()
		defer conn.Close()
		background.Go(func() { _ = row.node.edge.ServeConn(server) })
		last := len(row.body) - 1
		fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: x\r\n%s\r\nX-API-Key: %s\r\n%s\r\nContent-Length: %d\r\n\r\n%s",
			row.route, cliente, key, row.header, len(row.body), row.body[:2])
		_, _ = io.WriteString(conn, row.body[2:last]) // a pipe has no buffer, so this returns only after the first check of the key
		if row.status == 401 {
			err = keys.Revoke(path, name)
		} else {
			err = replaceInFile(path, " send", " read")
		}
		if err != nil {
			t.Fatal(err)
		}
		testwait.Eventually(t, "the change to be loaded", func() bool { g := set.Check([]byte(key)); return g == nil || !g.HasScope(keys.Send) })
		_, _ = io.WriteString(conn, row.body[last:])
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != row.status {
			t.Errorf("row %d, %s: status %d, want %d", i, row.route, response.StatusCode, row.status)
		}
	}
	if sent := session.messages(); len(sent) > 0 || session.uploaded != "" {
		t.Errorf("%d messages were sent, and %q was uploaded", len(sent), session.uploaded)
	}
}

// replaceInFile replaces a text in a file atomically.
func replaceInFile(path, old, replacement string) error {
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path+".new", []byte(strings.ReplaceAll(string(text), old, replacement)), 0o600)
	}
	if err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
