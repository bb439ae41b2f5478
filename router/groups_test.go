package router

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// funcSession is a session whose commands the test handles.
type funcSession struct {
	*fakeSession
	do func(account.Command) error
}

func (c *funcSession) Do(_ context.Context, command account.Command) error { return c.do(command) }

// startPair starts a node that owns account 51 and handles its commands with do, and a node that forwards to it.
func startPair(t *testing.T, do func(account.Command) error) []*testNode {
	ownerFixture, otherFixture := newFixture(), newFixture()
	ownerFixture.session = &funcSession{newFakeSession(account.Snapshot{State: account.Ready}), do}
	owner := start(t, ownerFixture, nil)
	ownerFixture.move(51, account.OwnerLocation{Owner: "n1", Mine: true})
	other := start(t, otherFixture, func(c *Config) { c.Node = "n2" })
	otherFixture.move(51, account.OwnerLocation{Owner: "n1", Address: owner.peer})
	return []*testNode{owner, other}
}

// Any node lists groups, and forwards all query parameters.
func TestListGroups(t *testing.T) {
	t.Parallel()
	ana := address.Person{Phone: "5492", LID: "92@lid"}
	at := time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)
	nodes := startPair(t, func(command account.Command) error {
		c := command.(*account.ListGroups)
		if got := fmt.Sprint(c.After, c.Limit, c.WithMembers, c.Refresh); got == "12-3@g.us7 false true" {
			c.Groups = []account.Group{{ID: "13@g.us"}}
			return nil
		} else if got != "50 true false" {
			t.Errorf("got the parameters %s", got)
		}
		c.Next, c.Complete, c.AsOf = "12-3@g.us", true, at
		c.Groups = []account.Group{{ID: "12-3@g.us", Subject: "Orders", Owner: ana, Role: account.RoleAdmin, Size: 2, Locked: true, CreatedAt: at,
			Members: []account.Member{{Person: ana, Role: account.RoleCreator},
				{Person: address.Person{LID: "93@lid"}, Role: account.RoleMember}}}}
		return nil
	})
	const first = `{"groups":[{"id":"12-3@g.us","subject":"Orders","description":null,` +
		`"owner":{"phone":"5492","lid":"92@lid","jid":"5492@s.whatsapp.net"},"role":"admin","size":2,"announce":false,"locked":true,` +
		`"join_approval":false,"members_can_add":false,"disappearing_seconds":0,"community":null,` +
		`"is_community":false,"is_announcement_group":false,"created_at":"2026-12-01T10:00:00.000Z",` +
		`"suspended":false,"participants":[{"phone":"5492","lid":"92@lid","jid":"5492@s.whatsapp.net","role":"superadmin"},` +
		`{"phone":null,"lid":"93@lid","jid":"93@lid","role":"member"}]}],` +
		`"next_cursor":"12-3","complete":true,"as_of":"2026-12-01T10:00:00.000Z"}`
	for _, node := range nodes {
		if got := fetch(t, "GET", "http://"+node.public+"/groups", "", cliente); got.code != 200 || got.body != first {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
		got := fetch(t, "GET", "http://"+node.public+"/groups?limit=7&cursor=12-3&exclude=participants&refresh=true", "", cliente)
		if got.code != 200 || !strings.Contains(got.body, `"id":"13@g.us"`) || strings.Contains(got.body, `participants`) ||
			!strings.Contains(got.body, `"next_cursor":null`) {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
		for _, wrong := range []string{"limit=0", "limit=501", "limit=x", "cursor=x", "cursor=1@g.us", "exclude=members", "refresh=2", "page=2"} {
			got := fetch(t, "GET", "http://"+node.public+"/groups?"+wrong, "", cliente)
			if got.code != 400 || !strings.Contains(got.body, "INVALID_REQUEST") {
				t.Errorf("%s: %d %s", wrong, got.code, got.body)
			}
		}
	}
}

// The largest group fits in a response between nodes, and a page with many long descriptions ends early.
func TestLargeGroupResponses(t *testing.T) {
	t.Parallel()
	long := account.Group{ID: "12@g.us", Members: make([]account.Member, 20_000)}
	for i := range long.Members {
		who := address.Person{Phone: fmt.Sprint(549110000000000 + i), LID: fmt.Sprint(100000000000000+i, "@lid")}
		long.Members[i] = account.Member{Person: who, Role: account.RoleMember}
	}
	nodes := startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ReadGroup:
			c.Group = long
		case *account.ListGroups:
			for i := range 500 {
				c.Groups = append(c.Groups, account.Group{ID: fmt.Sprint(1000+i, "@g.us"), Description: strings.Repeat("<", 2048)})
			}
		}
		return nil
	})
	for _, node := range nodes {
		got := fetch(t, "GET", "http://"+node.public+"/groups/12@g.us", "", cliente)
		if got.code != 200 || strings.Count(got.body, `"role":"member"`) != len(long.Members) {
			t.Errorf("%d, %d bytes", got.code, len(got.body))
		}
		var page struct {
			Groups []struct{ ID string }
			Next   string `json:"next_cursor"`
		}
		got = fetch(t, "GET", "http://"+node.public+"/groups?limit=500", "", cliente)
		if err := json.Unmarshal([]byte(got.body), &page); err != nil || len(got.body) > 1<<20+1000 || len(page.Groups) < 50 ||
			page.Groups[len(page.Groups)-1].ID != page.Next+"@g.us" {
			t.Errorf("%d, %d bytes, %d groups, next %s, %v", got.code, len(got.body), len(page.Groups), page.Next, err)
		}
	}
}

// An invite link is accepted in all the forms in which apps share it.
func TestInviteLinkForms(t *testing.T) {
	t.Parallel()
	var code string
	nodes := startPair(t, func(command account.Command) error {
		c := command.(*account.PreviewGroup)
		code, c.Group = c.Code, account.Group{ID: "12@g.us"}
		return nil
	})
	preview := func(node *testNode, link string) response {
		code = ""
		return fetch(t, "GET", "http://"+node.public+"/groups/invite/"+url.PathEscape(link), "", cliente)
	}
	for _, node := range nodes {
		for _, link := range []string{"AbCdEfGhIjKlMnOpQrStUv", "https://chat.whatsapp.com/AbCdEfGhIjKlMnOpQrStUv",
			"http://chat.whatsapp.com/invite/AbCdEfGhIjKlMnOpQrStUv", "chat.whatsapp.com/AbCdEfGhIjKlMnOpQrStUv?mode=ac_t",
			" HTTPS://Chat.WhatsApp.com/AbCdEfGhIjKlMnOpQrStUv\n"} {
			if got := preview(node, link); got.code != 200 || code != "AbCdEfGhIjKlMnOpQrStUv" || !strings.Contains(got.body, `"id":"12@g.us"`) {
				t.Errorf("%s: %d %s, code %q", link, got.code, got.body, code)
			}
		}
		for _, link := range []string{"https://example.com/AbCdEfGhIjKlMnOpQrStUv", "short", "a/b/c", "https://chat.whatsapp.com/"} {
			if got := preview(node, link); got.code != 400 || code != "" || !strings.Contains(got.body, "https://chat.whatsapp.com/CODE") {
				t.Errorf("%s: %d %s", link, got.code, got.body)
			}
		}
	}
}

// A group, its invite link and its join requests are read by the group's JID.
func TestReadGroup(t *testing.T) {
	t.Parallel()
	var failure error
	nodes := startPair(t, func(command account.Command) error {
		switch c := command.(type) {
		case *account.ReadGroup:
			c.Group = account.Group{ID: c.ID, Members: []account.Member{}}
		case *account.ReadLink:
			c.Code = "CODE-" + c.ID
		case *account.ListRequests:
			c.Requests = []account.JoinRequest{{Person: address.Person{LID: "93@lid"}}}
		}
		return failure
	})
	for path, want := range map[string]string{
		"":          `"id":"12@g.us"`,
		"/invite":   `{"code":"CODE-12@g.us","url":"https://chat.whatsapp.com/CODE-12@g.us"}`,
		"/requests": `{"requests":[{"phone":null,"lid":"93@lid","jid":"93@lid","requested_at":null}]}`,
	} {
		for _, node := range nodes {
			got := fetch(t, "GET", "http://"+node.public+"/groups/12@g.us"+path, "", cliente)
			if got.code != 200 || !strings.Contains(got.body, want) {
				t.Errorf("%s: %d %s", path, got.code, got.body)
			}
		}
		for _, c := range []struct {
			err            error
			code           int
			wantText, wait string
		}{
			{&account.RejectedError{Code: 429, Backoff: 41500 * time.Millisecond}, 429, `"WHATSAPP_RATE_LIMITED"`, "42"},
			{account.ErrNotAdmin, 403, `"NOT_ADMIN"`, ""}, {account.ErrGroupUnknown, 404, `"GROUP_UNKNOWN"`, ""},
			{account.ErrNotInGroup, 403, "not in the group", ""}, {account.ErrInviteRevoked, 410, `"INVITE_REVOKED"`, ""},
			{account.ErrInvalidRecipient, 400, `"INVALID_RECIPIENT"`, ""}, {account.ErrNoResponse, 503, `"WHATSAPP_UNAVAILABLE"`, "1"},
		} {
			failure = c.err
			got := fetch(t, "GET", "http://"+nodes[0].public+"/groups/12@g.us"+path, "", cliente)
			if got.code != c.code || !strings.Contains(got.body, c.wantText) || got.header.Get("Retry-After") != c.wait {
				t.Errorf("%s, %v: %d %s %v", path, c.err, got.code, got.body, got.header)
			}
		}
		failure = nil
	}
}
