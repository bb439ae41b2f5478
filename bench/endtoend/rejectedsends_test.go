package endtoend_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/node/lib/testwait"
)

// waitRejected waits until the pages of GET /rejected-sends have these entries, each given as its code and its count.
func (f *outboxFixture) waitRejected(query string, want ...string) {
	f.t.Helper()
	testwait.Eventually(f.t, fmt.Sprintf("the rejected sends %q for %q", want, query), func() bool {
		var got []string
		for cursor := "0"; cursor != ""; {
			var page struct {
				Entries []object `json:"rejected_sends"`
				Next    string   `json:"next_cursor"`
			}
			f.call("GET", "/rejected-sends?limit=2&cursor="+cursor+"&"+query, nil, http.StatusOK, &page)
			cursor = page.Next

			for _, e := range page.Entries {
				text := fmt.Sprint(e["code"], " ", e["count"])
				if e["resolved_at"] != nil {
					text += " resolved"
				}
				got = append(got, text)
			}
		}
		return slices.Equal(got, want)
	})
}

func TestRejectedSendsAreListedUntilErased(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		nodes := f.Nodes()
		send := func(via int, path string, body object, wantOK bool) {
			t.Helper()
			if got := f.post(nodes[via%len(nodes)], path, f.marshal(body)); (got.status == http.StatusOK) != wantOK {
				t.Fatalf("%s %v: got %d %s", path, body, got.status, got.body)
			}
		}
		ben := f.addPhone("Ben")
		toAna := "to=%2B" + strings.Replace(f.ana, "549", "54-", 1)

		f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
		send(0, "/send", textTo(f.ana, "offer"), false)
		send(1, "/send", textTo(f.ana, "offer"), false)
		send(0, "/v21.0/"+f.c.String()+"/messages", object{"to": f.ana, "text": object{"body": "another offer"}}, false)
		send(0, "/outbox", object{"to": ben}, false)
		f.waitRejected("", "INVALID_REQUEST 1", "RECIPIENT_OPTED_OUT 1", "RECIPIENT_OPTED_OUT 2")

		f.call("DELETE", "/opt-outs/"+f.ana, nil, http.StatusNoContent, nil)
		send(2, "/send", textTo(f.ana, "offer"), true)
		f.waitRejected(toAna, "RECIPIENT_OPTED_OUT 1", "RECIPIENT_OPTED_OUT 2 resolved")

		data := "/contacts/" + f.ana + "/data"
		f.waitBody(f.c, data, `"source":"rejected_sends"`)
		send(1, "/send", object{"to": f.ana}, false) // it may not be written before the erasure
		f.deleteUntilErased(f.c, data)

		f.mustCommand(f.node, "POST", "/session/stop", f.c, http.StatusOK)
		send(1, "/send", textTo(ben, "hello"), false)
		f.waitRejected("", "SESSION_STOPPED 1", "INVALID_REQUEST 1")
	})
}
