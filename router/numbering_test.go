package router

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/node/account"
)

// Only button messages in the Cloud API format may be renumbered by the owner, and that doesn't change their hash.
func TestOnlyCloudButtonsMayBeRenumbered(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	first := start(t, ownedBy(second.peer), nil)
	send := func(at, path, body string) account.Message {
		t.Helper()
		if got := fetch(t, "POST", "http://"+at+path, body, cliente, "Idempotency-Key: k"); got.code != http.StatusOK {
			t.Fatalf("%s: %d %s", path, got.code, got.body)
		}
		sent := second.fixture.session.(*fakeSession).messages()
		return sent[len(sent)-1]
	}
	const start = `{"to":"5491100000002","type":"interactive","interactive":{"body":{"text":"Menu"},`
	for _, at := range []string{second.public, first.public} {
		buttons := send(at, "/51/messages", start+`"type":"button","action":{"buttons":[{"type":"reply","reply":{"id":"s","title":"Sales"}}]}}}`)
		list := send(at, "/51/messages", start+`"type":"list","action":{"sections":[{"rows":[{"id":"s","title":"Sales"}]}]}}}`)
		native := send(at, "/send?shared_numbering=1", `{"to":"5491100000002","type":"text","message":"Menu\n\n1. Sales",`+
			`"choices":{"kind":"buttons","options":[{"id":"s","title":"Sales"}]}}`)
		if buttons.Choices.SharedSince.IsZero() || !list.Choices.SharedSince.IsZero() || !native.Choices.SharedSince.IsZero() {
			t.Errorf("buttons: %+v, list: %+v, native: %+v", buttons.Choices, list.Choices, native.Choices)
		}
		if buttons.BodyHash != native.BodyHash || !strings.HasSuffix(buttons.Text, "\n\n"+buttons.Choices.Lines()) {
			t.Errorf("got %+v, want the hash and text of %+v", buttons, native)
		}
	}
}
