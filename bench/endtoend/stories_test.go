package endtoend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// postedStory has the fields of the responses of POST /stories.
type postedStory struct {
	ID, Code   string
	Recipients int
	LeftOut    []struct{ To, Reason string } `json:"left_out"`
}

// saveStoryContacts adds phones to an account's address book, and waits until the account has the last of them.
func (f *fixture) saveStoryContacts(n *cluster.Node, c ownership.Cliente, count int) (numbers []string) {
	f.t.Helper()
	var entries []phone.AddressBookEntry
	for i := range count {
		numbers = append(numbers, f.addPhone("Viewer"))
		entries = append(entries, phone.AddressBookEntry{Number: numbers[i], Name: fmt.Sprint("Saved", numbers[i])})
	}
	f.must(f.Emulator.SaveContacts(waitCtx(f.t), cluster.NumberOf(c), entries...))
	name := entries[count-1].Name
	testwait.Eventually(f.t, "the address book", func() bool {
		return strings.Contains(f.mustDo(n, "GET", "/contacts?q="+name, c, nil, 200, nil), name)
	})
	return numbers
}

func (f *fixture) statusesOf(number string) []phone.Status {
	f.t.Helper()
	statuses, err := f.Emulator.Statuses(waitCtx(f.t), number)
	f.must(err)
	return statuses
}

// requestStoryRoutes requests the routes about statuses.
func (f *fixture) requestStoryRoutes(n *cluster.Node, c ownership.Cliente) {
	f.t.Helper()
	const unsaved = "5491154080009"
	viewer := f.saveStoryContacts(n, c, 1)[0]
	var posted postedStory
	f.mustDo(n, "POST", "/stories", c, object{"to": []string{viewer, unsaved}, "message": "Open today", "font": "bold"}, 201, &posted)
	if posted.Recipients != 1 || len(posted.LeftOut) != 1 || posted.LeftOut[0].To != unsaved {
		f.t.Errorf("got %+v, want one recipient and one person left out", posted)
	}
	f.mustDo(n, "POST", "/stories", c, object{"to": viewer, "type": "image", "file": object{"data": sampleJPEG(f.t)}}, 201, nil)
	f.mustDo(n, "POST", "/stories", c, object{"to": unsaved, "message": "Nobody"}, 422, nil)
	f.mustDo(n, "DELETE", "/stories/"+posted.ID, c, nil, 204, nil)
	f.mustDo(n, "DELETE", "/stories/UNKNOWN", c, nil, 404, nil)
	if got := f.statusesOf(viewer); len(got) != 2 || !got[0].Revoked || got[1].Type != "image" || got[1].File.Problem != "" {
		f.t.Errorf("the phone shows %+v, want a deleted text and an image", got)
	}
	if chats := f.mustDo(n, "GET", "/chats", c, nil, 200, nil); strings.Contains(chats, "broadcast") || strings.Contains(chats, viewer) {
		f.t.Errorf("a status has started a chat: %s", chats)
	}
	f.must(f.Emulator.SetStatusSettings(waitCtx(f.t), cluster.NumberOf(c), server.StatusSettings{Privacy: "whitelist"}))
	f.mustDo(n, "POST", "/stories", c, object{"to": viewer, "message": "Overridden"}, 409, nil)
}

// postStory posts a text status under an idempotency key.
func (f *fixture) postStory(n *cluster.Node, c ownership.Cliente, key string, to []string) (posted postedStory, _ *http.Response, _ error) {
	body, _ := json.Marshal(object{"to": to, "message": key}) // can't fail for these types
	request, err := http.NewRequestWithContext(f.t.Context(), "POST", n.URL()+"/stories", strings.NewReader(string(body)))
	if err != nil {
		return posted, nil, err
	}
	request.Header.Set("X-Cliente-Id", c.String())
	request.Header.Set("Idempotency-Key", key)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return posted, nil, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&posted)
	return posted, response, err
}

// The owner is killed while it waits for the acknowledgement of a status to the largest possible audience.
func TestStoryAndItsLimitSurviveAFailover(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := f.accounts[0]
	owner, survivor := f.owner(c), f.nonOwner(c)
	contacts := f.saveStoryContacts(survivor, c, account.MaxStoryAudience+1)
	extra, audience := contacts[0], contacts[1:]

	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.LoseAck, Number: cluster.NumberOf(c), Count: 1}))
	interrupted := make(chan struct{})
	go func() {
		defer close(interrupted)
		_, _, _ = f.postStory(owner, c, "full", audience) // fails with the owner
	}()
	testwait.Eventually(t, "the status", func() bool { return len(f.statusesOf(audience[0])) > 0 })
	owner.Kill()
	<-interrupted
	f.waitFailover([]ownership.Cliente{c}, owner)

	rejected, response, err := f.postStory(survivor, c, "extra", []string{extra})
	f.must(err)
	if wait, _ := strconv.Atoi(response.Header.Get("Retry-After")); response.StatusCode != 429 || rejected.Code != "STORY_LIMIT" ||
		wait < 23*3600 || wait > 24*3600 {
		t.Errorf("beyond the limit: got %d %s, retry after %d s", response.StatusCode, rejected.Code, wait)
	}
	posted, response, err := f.postStory(survivor, c, "full", audience)
	f.must(err)
	if response.StatusCode != 201 || posted.Recipients != len(audience) {
		t.Fatalf("the retry: got %d %+v", response.StatusCode, posted)
	}
	f.mustDo(survivor, "DELETE", "/stories/"+posted.ID, c, nil, 204, nil)
	for _, number := range audience {
		if got := f.statusesOf(number); len(got) != 1 || got[0].ID != posted.ID || !got[0].Revoked {
			t.Fatalf("%s shows %+v, want one deleted status", number, got)
		}
	}
	if got := f.statusesOf(extra); len(got) > 0 {
		t.Errorf("a contact who wasn't named shows %+v", got)
	}
}
