package session

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// A channel's status differs from its post only in the stanza's tag, which whatsmeow reports as IsNewsletterStatus.
func TestWhatsmeowTellsAChannelsStatusFromItsPost(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)

	for _, tag := range []string{"status", "message"} {
		body, err := proto.Marshal(&waE2E.Message{Conversation: new("in a " + tag)})
		fx.must(err)
		fx.queueStanza(fmt.Sprintf(`{"tag":%q,"attrs":{"id":%[1]q,"from":"jid:1@newsletter","server_id":1,"t":1700000000,"type":"text"},
			"content":[{"tag":"plaintext","content":{"base64":%q}}]}`, tag, base64.StdEncoding.EncodeToString(body)))
	}
	fx.waitDrained()

	acct.mu.Lock()
	defer acct.mu.Unlock()
	var posts []string
	for _, e := range acct.log {
		if e.Name == account.EventChannelMessage {
			posts = append(posts, string(e.Payload))
		}
	}
	if len(posts) != 1 || !strings.Contains(posts[0], "in a message") {
		t.Errorf("announcePost must recognize a channel's <status>: got the posts %s, want only that of the <message>", posts)
	}
}
