package router

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/keys"
)

// receivedFileSession treats every file that a message refers to as received from another person.
type receivedFileSession struct{ *fakeSession }

func (s receivedFileSession) Do(ctx context.Context, command account.Command) error {
	if m, ok := command.(*account.SendMessage); ok && m.File != nil && m.File.OwnOnly {
		return account.ErrReceivedFile
	}
	return s.fakeSession.Do(ctx, command)
}

// The owner learns that a key lacks the scope read, regardless of which node received the request and how it was
// forwarded.
func TestReceivedFilesNeedTheScopeRead(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "keys")
	apiKeys := make(map[keys.Scopes]string)
	for name, scopes := range map[string]keys.Scopes{"sender": keys.Send, "reader": keys.Send | keys.Read} {
		var err error
		if apiKeys[scopes], err = keys.CreateWith(path, keys.Grant{Name: name, All: true, Scopes: scopes}); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	withKeys := func(c *Config) { c.Keys = set }
	local := startOwner(t, withKeys)
	session := receivedFileSession{newFakeSession(account.Snapshot{State: account.Ready})}
	local.fixture.session = session
	const mediaID = "51000000000000000007"
	for _, node := range []*testNode{local, start(t, ownedBy(local.peer), withKeys)} {
		for _, row := range []struct{ path, fields string }{
			{"/send", `"type":"image","file":{"message_id":"3EB0A"}`},
			{"/send?lacks=", `"type":"image","\u0066ile":{"media_id":"` + mediaID + `"}`},
			{"/send", `"type":"image","file":{"message_id":"3EB0A"}` + strings.Repeat(" ", 200_000)}, // too long for a frame
			{"/51/messages", `"type":"image","image":{"id":"` + mediaID + `"}`},
			{"/51/messages", `"type":"interactive","interactive":{"type":"cta_url","header":{"type":"image","image":{"id":"` + mediaID + `"}},` +
				`"action":{"parameters":{"display_text":"a","url":"b"}}}`},
		} {
			url := "http://" + node.public + row.path
			if a := fetch(t, "POST", url, sendBody(row.fields), cliente, "X-API-Key: "+apiKeys[keys.Send]); a.code != 403 ||
				!strings.Contains(a.body, "lacks the scope read") {
				t.Errorf("%s at %s without read: %d %s", strings.TrimSpace(row.fields), node.cfg.Node, a.code, a.body)
			}
			if a := fetch(t, "POST", url, sendBody(row.fields), cliente, "X-API-Key: "+apiKeys[keys.Send|keys.Read]); a.code != 200 {
				t.Errorf("%s at %s with read: %d %s", strings.TrimSpace(row.fields), node.cfg.Node, a.code, a.body)
			}
		}
		for scopes, key := range apiKeys {
			a := fetch(t, "POST", "http://"+node.public+"/send", sendBody(`"message":"a","reply_to":"3EB0A"`), cliente, "X-API-Key: "+key)
			if sent := session.messages(); a.code != 200 || sent[len(sent)-1].ReplyTo.OwnOnly != (scopes == keys.Send) {
				t.Errorf("a reply at %s with %s: %d %s", node.cfg.Node, scopes, a.code, a.body)
			}
		}
	}
	if a := fetch(t, "DELETE", "http://"+local.public+"/"+mediaID, "", "X-API-Key: "+apiKeys[keys.Send]); a.code != 403 {
		t.Errorf("deleting a received file without read: %d %s", a.code, a.body)
	}
}
