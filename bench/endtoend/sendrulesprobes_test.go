package endtoend_test

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/node/lib/testwait"
	"session-manager/node/sendrules"
)

// ruleProbe makes one request of a kind. It reports whether the request had its effect, and whether it was a replay.
type ruleProbe func() (passed, replayed bool)

// ruleFixture is an account whose contact, Ana, has never written to it. She is in its address book and in its group.
type ruleFixture struct {
	*outboxFixture
	group   string
	channel string
	isBot   bool // requests to botRoutes have unless_bot_paused
}

// botRoutes accept unless_bot_paused.
var botRoutes = []string{"POST /send", "POST /chats/{chat}/typing"}

// probes prepares a probe for each route of a kind, by route.
func (f *ruleFixture) probes(kind *sendrules.Kind) map[string]ruleProbe {
	f.t.Helper()
	if kind == sendrules.OptOutReply {
		return map[string]ruleProbe{"keyword": f.keywordProbe()}
	}

	probes := make(map[string]ruleProbe)
	for _, route := range kind.Routes {
		method, _, _ := strings.Cut(route, " ")
		path, body := f.requestFor(kind, route)
		if f.isBot && slices.Contains(botRoutes, route) {
			maps.Copy(body.(object), asBot())
		}
		request := keyedRequest{rand.Text(), method, path, body}
		probes[route] = func() (bool, bool) { return f.try(request) }
	}
	return probes
}

// requestFor returns a valid request to a route, after it has sent whatever that request refers to.
func (f *ruleFixture) requestFor(kind *sendrules.Kind, route string) (path string, body any) {
	f.t.Helper()
	chat := cmp.Or(map[*sendrules.Kind]string{sendrules.GroupMessage: f.group, sendrules.ChannelPost: f.channel}[kind], f.ana)
	status := object{"to": []string{f.ana}, "message": "Open today"}
	earlier := func(body object) string {
		sent := f.create("/send", body)
		if sent.ServerID != 0 {
			return fmt.Sprint("/messages/", sent.ServerID)
		}
		return "/messages/" + sent.MessageID
	}
	text := textTo(chat, "hola")

	_, path, _ = strings.Cut(strings.NewReplacer("{chat}", chat, "groups/{id}", "groups/"+f.group).Replace(route), " ")
	switch route {
	case "POST /send", "POST /outbox":
		return path, text
	case "POST /{id}/messages":
		return "/" + f.c.String() + "/messages", object{"to": chat, "type": "text", "text": object{"body": "hola"}}
	case "PUT /messages/{id}":
		return earlier(text), object{"chat": chat, "message": "chau"}
	case "DELETE /messages/{id}":
		return earlier(text) + "?chat=" + chat, nil
	case "POST /messages/{id}/reaction":
		return earlier(text) + "/reaction", object{"chat": chat, "emoji": "👍"}
	case "POST /messages/{id}/forward":
		return earlier(text) + "/forward", object{"chat": chat, "to": chat}
	case "POST /messages/{id}/pin":
		return earlier(text) + "/pin", object{"chat": chat}
	case "DELETE /messages/{id}/pin":
		return earlier(text) + "/pin?chat=" + chat, nil
	case "POST /messages/{id}/vote":
		poll := object{"to": chat, "type": "poll", "poll": object{"name": "When?", "options": []string{"a", "b"}}}
		return earlier(poll) + "/vote", object{"chat": chat, "options": []string{"a"}}
	case "PATCH /chats/{chat}":
		return path, object{"disappearing_seconds": 86400}
	case "POST /stories":
		return path, status
	case "DELETE /stories/{id}":
		return "/stories/" + f.create("/stories", status).ID, nil
	case "POST /groups":
		return path, groupWith(f.ana)
	case "POST /groups/{id}/participants":
		group := f.create("/groups", groupWith(f.addPhone("Bea"))).ID
		return "/groups/" + group + "/participants", object{"action": "add", "participants": []string{f.ana}}
	case "PATCH /groups/{id}":
		return path, object{"subject": "Renamed"}
	case "PUT /groups/{id}/picture":
		return path, object{"file": object{"data": samples.JPEG(300, 300, 200)}}
	case "DELETE /groups/{id}/picture":
		return path, nil
	case "POST /chats/{chat}/read":
		return path, object{"message_ids": []string{"3A0123456789ABCDEF01"}}
	case "POST /chats/{chat}/typing":
		return path, object{"state": "typing"}
	}
	f.t.Fatalf("%s has no probe: add one to requestFor", route)
	return "", nil
}

func groupWith(people ...string) object { return object{"subject": "Club", "participants": people} }

// create makes a POST request that must succeed.
func (f *outboxFixture) create(path string, body object) keyedResult {
	f.t.Helper()
	return f.prepare(keyedRequest{rand.Text(), "POST", path, body})
}

// try is the ruleProbe of a request.
func (f *ruleFixture) try(r keyedRequest) (passed, replayed bool) {
	f.t.Helper()
	paced := f.countSends("paced")
	response, body := f.roundTrip(f.node, "", r)
	replayed = response.Header.Get("Idempotent-Replayed") == "true"
	switch {
	case response.StatusCode >= http.StatusInternalServerError:
		f.t.Fatalf("%s %s: %s %s", r.method, r.path, response.Status, body)
	case response.StatusCode >= http.StatusBadRequest, bytes.Contains(body, []byte(`"ok":false`)):
		f.t.Logf("%s %s: %s %.150s", r.method, r.path, response.Status, body)
		return false, replayed
	case r.path == "/outbox":
		return f.itemLeaves(f.accepted(rawResponse{status: response.StatusCode, body: body}).ID, paced), replayed
	}
	return true, replayed
}

// itemLeaves waits for the outbox's attempt at an item, and reports whether it was sent. It cancels an item that has to wait. paced is
// the number of paced sends before the item was accepted.
func (f *ruleFixture) itemLeaves(id string, paced int) bool {
	f.t.Helper()
	var item cluster.OutboxItem
	testwait.Eventually(f.t, "an attempt at item "+id, func() bool {
		item = f.item(id)
		return item.State == "sent" || item.WaitingFor == "new_chat_limit" || f.countSends("paced") > paced
	})

	if item.State != "sent" {
		f.roundTrip(f.node, "", keyedRequest{method: "DELETE", path: "/outbox/" + id})
	}
	return item.State == "sent"
}

// keywordProbe returns the ruleProbe that makes a person opt out.
func (f *ruleFixture) keywordProbe() ruleProbe {
	person := f.addPhone("Leo")
	return func() (passed, replayed bool) {
		attempts := f.countSends("")
		shown := len(f.inbox(person))
		_, err := f.Emulator.SendMessage(waitCtx(f.t), person, cluster.NumberOf(f.c), "stop")
		f.must(err)
		testwait.Eventually(f.t, "an attempt at the confirmation", func() bool { return f.countSends("") > attempts })

		inbox := f.inbox(person)
		return len(inbox) > 0, shown == 1 && len(inbox) == 1 && inbox[0].Copies == 1
	}
}

// countSends returns the node's sends_total with an outcome, or with any if that is empty.
func (f *ruleFixture) countSends(outcome string) (total int) {
	f.t.Helper()
	_, metrics := f.roundTrip(f.node, "", keyedRequest{method: "GET", path: "/metrics"})
	for _, match := range regexp.MustCompile(`(?m)^session_manager_sends_total\{.*`+outcome+`"\} (\d+)$`).FindAllSubmatch(metrics, -1) {
		n, err := strconv.Atoi(string(match[1]))
		f.must(err)
		total += n
	}
	return total
}
