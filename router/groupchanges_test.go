package router

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// A group request with a missing, unknown or invalid field is rejected, and the error names the field.
func TestInvalidGroupRequestsNameTheField(t *testing.T) {
	t.Parallel()
	nodes := startPair(t, func(command account.Command) error {
		t.Errorf("unexpected command %+v", command)
		return nil
	})
	long := func(n int) string { return strings.Repeat("ñ", n) }
	for _, c := range []struct{ method, path, body, names string }{
		{"POST", "/groups", `{"subject":"x"}`, "participants"},
		{"POST", "/groups", `{"subject":"x","participants":[]}`, "participants"},
		{"POST", "/groups", `{"subject":"x","participants":[{"id":"549@c.us"}]}`, `such as [\"5491100000001\"]`},
		{"POST", "/groups", `{"participants":["549"]}`, "subject"},
		{"POST", "/groups", `{"subject":" ","participants":["549"]}`, "subject"},
		{"POST", "/groups", `{"subject":"` + long(101) + `","participants":["549"]}`, "subject"},
		{"POST", "/groups", `{"subject":"x","participants":["549"],"picture":"y"}`, "picture"},
		{"POST", "/groups", `{"subject":"x","participants":[` + strings.Repeat(`"549",`, 1023) + `"549"]}`, "participants"},
		{"PATCH", "/groups/12@g.us", `{}`, "at least one field to change"},
		{"PATCH", "/groups/12@g.us", `{"description":"` + long(2049) + `"}`, "description"},
		{"PATCH", "/groups/12@g.us", `{"disappearing_seconds":60}`, "disappearing_seconds"},
		{"PATCH", "/groups/12@g.us", `{"announce":"yes"}`, "announce"},
		{"POST", "/groups/12@g.us/participants", `{"action":"kick","participants":["549"]}`, "action"},
		{"POST", "/groups/12@g.us/participants", `{"action":"remove","participants":["549"],"invite":true}`, "invite"},
		{"POST", "/groups/12@g.us/requests", `{"action":"add","participants":["549"]}`, "action"},
		{"POST", "/groups/join", `{"code":"https://example.com/x"}`, "code"},
		{"POST", "/groups/join", `[1]`, "Body"},
	} {
		got := fetch(t, c.method, "http://"+nodes[0].public+c.path, c.body, cliente)
		if got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") || !strings.Contains(got.body, c.names) {
			t.Errorf("%s %s %.80s: got %d %s, want 400 that mentions %s", c.method, c.path, c.body, got.code, got.body, c.names)
		}
	}
}

// The response has a result for each person, through any node.
func TestCreateGroupReportsEachMember(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)
	nodes := startPair(t, func(command account.Command) error {
		c := command.(*account.CreateGroup)
		if c.Key != "k" || *c.Subject != "Orders" || fmt.Sprint(c.People) != "[5492 93@lid]" || !c.Invite || c.BodyHash == [32]byte{} {
			t.Errorf("%+v", c)
		}
		c.Group, c.Replayed = account.Group{ID: "12@g.us"}, true
		c.Results = []account.MemberResult{{Person: address.Person{Phone: "5492", LID: "92@lid"}},
			{Person: address.Person{LID: "93@lid"}, Code: 403, Reason: "PRIVACY",
				Invite: &account.Invite{Code: "secret", MessageID: "3EB0", Expires: at}}}
		return nil
	})
	const want = `"results":[{"phone":"5492","lid":"92@lid","ok":true,"code":null,"reason":null,"invite":null},` +
		`{"phone":null,"lid":"93@lid","ok":false,"code":403,"reason":"PRIVACY",` +
		`"invite":{"message_id":"3EB0","expires_at":"2026-12-01T10:00:00.000Z"}}]}`
	for _, node := range nodes {
		got := fetch(t, "POST", "http://"+node.public+"/groups", `{"subject":"Orders","participants":[5492,"93@lid"],"invite":true}`, cliente,
			"Idempotency-Key: k")
		if got.code != 201 || !strings.HasSuffix(got.body, want) || got.header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
	}
}

func TestReplayedMemberChangeIsMarked(t *testing.T) {
	t.Parallel()
	for _, node := range startPair(t, func(command account.Command) error {
		command.(*account.ChangeMembers).Replayed = true
		return nil
	}) {
		got := fetch(t, "POST", "http://"+node.public+"/groups/12@g.us/participants", `{"action":"add","participants":["5492"]}`, cliente,
			"Idempotency-Key: k")
		if got.code != 200 || got.header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("unexpected response: %d %s %v", got.code, got.body, got.header)
		}
	}
}

// An error shows which fields were already changed, WhatsApp's backoff, and whether the outcome is unknown.
func TestFailedGroupChangeListsAppliedFields(t *testing.T) {
	t.Parallel()
	var why error
	nodes := startPair(t, func(command account.Command) error {
		command.(*account.ChangeGroup).Applied = []string{"subject", "announce"}
		return why
	})
	for _, c := range []struct {
		err        error
		status     int
		code       string
		retryAfter string
	}{
		{account.ErrNotAdmin, 403, `"NOT_ADMIN","message":"Only group admins can do this; ask one to make this account an admin"`, ""},
		{account.ErrGroupChanged, 409, "GROUP_CHANGED", ""},
		{&account.RejectedError{Code: 429, Backoff: 7 * time.Minute}, 429, "WHATSAPP_RATE_LIMITED", "420"},
		{&account.RejectedError{Code: 423, What: "change"}, 422, "SEND_REFUSED", ""},
		{ownership.ErrUnknownOutcome, 504, "OUTCOME_UNKNOWN", ""},
	} {
		why = c.err
		for _, node := range nodes {
			got := fetch(t, "PATCH", "http://"+node.public+"/groups/12@g.us", `{"subject":"x","announce":true,"locked":true}`, cliente)
			if got.code != c.status || !strings.Contains(got.body, c.code) || !strings.HasSuffix(got.body, `,"applied":["subject","announce"]}`) ||
				got.header.Get("Retry-After") != c.retryAfter {
				t.Errorf("%v: %d %s, Retry-After %s", c.err, got.code, got.body, got.header.Get("Retry-After"))
			}
		}
	}
}
