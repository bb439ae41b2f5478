package router

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/node/account"
)

func TestInvalidCommunityRequestsNameTheField(t *testing.T) {
	t.Parallel()
	url := "http://" + startPair(t, func(command account.Command) error {
		t.Errorf("unexpected command %+v", command)
		return nil
	})[0].public
	for _, c := range []struct{ method, path, body, names string }{
		{"POST", "/groups", `{"is_community":true}`, "subject is required"},
		{"POST", "/groups", `{"subject":"x","is_community":"yes"}`, "is_community must be"},
		{"POST", "/groups", `{"subject":"x","is_community":false}`, "participants must be"},
		{"POST", "/groups", `{"subject":"x","is_community":true,"participants":["549"]}`, "not participants"},
		{"POST", "/groups", `{"subject":"x","is_community":true,"announce":true}`, "not announce"},
		{"POST", "/groups", `{"subject":"x","is_community":true,"community":"11@g.us"}`, "not community"},
		{"POST", "/groups", `{"subject":"x","community":"","participants":["549"]}`, "community must be"},
		{"POST", "/groups", `{"subject":"x","community":"5491100000001"}`, "community must be"},
		{"POST", "/groups", `{"subject":"x","community":"11@g.us","participants":[]}`, "participants must be"},
		{"PATCH", "/groups/12@g.us", `{"community":"11@g.us"}`, "no field community"},
		{"GET", "/groups/11@g.us/subgroups?limit=0", ``, "limit must be"},
		{"GET", "/groups/11@g.us/subgroups?cursor=x", ``, "cursor must be"},
		{"GET", "/groups/11@g.us/subgroups?refresh=true", ``, "refresh"},
	} {
		if got := fetch(t, c.method, url+c.path, c.body, cliente); got.code != 400 || !strings.Contains(got.body, c.names) {
			t.Errorf("%s %s %s: got %d %s, want 400 with %q", c.method, c.path, c.body, got.code, got.body, c.names)
		}
	}
}

// The community fields distinguish requests with the same key, and leave the hash of an ordinary group as older releases have stored it.
func TestCommunityFieldsChangeOnlyTheirOwnHash(t *testing.T) {
	t.Parallel()
	hashes := make(chan [sha256.Size]byte, 1)
	url := "http://" + startPair(t, func(command account.Command) error {
		hashes <- command.(*account.CreateGroup).BodyHash
		return nil
	})[0].public
	hashOf := func(fields string) [sha256.Size]byte {
		t.Helper()
		if got := fetch(t, "POST", url+"/groups", `{"subject":"x",`+fields+`}`, cliente); got.code != http.StatusCreated {
			t.Fatalf("%s: got %d %s", fields, got.code, got.body)
		}
		return <-hashes
	}
	stored := sha256.Sum256([]byte(`["create",{"Subject":"x","Description":null,"Announce":null,"Locked":null,"JoinApproval":null,` +
		`"MembersAdd":null,"Disappearing":null},["549"],false]`))
	if hashOf(`"participants":["549"]`) != stored || hashOf(`"participants":["549"],"is_community":false`) != stored {
		t.Error("the hash of an ordinary group has changed")
	}
	seen := map[[sha256.Size]byte]bool{stored: true}
	for _, fields := range []string{
		`"participants":["549"],"community":"11@g.us"`, `"community":"11@g.us"`, `"community":"12@g.us"`, `"is_community":true`,
	} {
		hash := hashOf(fields)
		if seen[hash] {
			t.Errorf("%s has the hash of another request", fields)
		}
		seen[hash] = true
	}
}

func TestSubgroupsArePaged(t *testing.T) {
	t.Parallel()
	nodes := startPair(t, func(command account.Command) error {
		if c := command.(*account.ListSubgroups); c.Community == "11@g.us" {
			c.Subgroups = []account.Subgroup{
				{ID: "12@g.us", Subject: "School", Size: 3, Announcements: true}, {ID: "13-1@g.us", Subject: "Year 1"},
			}
		}
		return nil
	})
	const (
		first  = `{"id":"12@g.us","subject":"School","size":3,"is_announcement_group":true}`
		second = `{"id":"13-1@g.us","subject":"Year 1","size":null,"is_announcement_group":false}`
	)
	for query, want := range map[string]string{
		"":                   `{"subgroups":[` + first + `,` + second + `],"next_cursor":null}`,
		"?limit=1":           `{"subgroups":[` + first + `],"next_cursor":"12"}`,
		"?limit=1&cursor=12": `{"subgroups":[` + second + `],"next_cursor":null}`,
		"?cursor=13-1":       `{"subgroups":[],"next_cursor":null}`,
	} {
		for _, node := range nodes {
			if got := fetch(t, "GET", "http://"+node.public+"/groups/11@g.us/subgroups"+query, "", cliente); got.code != 200 || got.body != want {
				t.Errorf("%q: got %d %s, want %s", query, got.code, got.body, want)
			}
		}
	}
}

func TestLinkRoutesPassBothGroupsAndReportRefusals(t *testing.T) {
	t.Parallel()
	nodes := startPair(t, func(command account.Command) error {
		switch c := *command.(*account.LinkSubgroup); c {
		case account.LinkSubgroup{Community: "11@g.us", Group: "12@g.us"},
			account.LinkSubgroup{Community: "11@g.us", Group: "13@g.us", Unlink: true}:
			return nil
		case account.LinkSubgroup{Community: "11@g.us", Group: "14@g.us"}:
			return account.ErrAlreadyLinked
		case account.LinkSubgroup{Community: "12@g.us", Group: "13@g.us"}:
			return account.ErrNotACommunity
		default:
			return fmt.Errorf("unexpected command %+v", c)
		}
	})
	for _, c := range []struct {
		method, path string
		status       int
		code         string
	}{
		{"PUT", "/groups/11@g.us/subgroups/12@g.us", 204, ""},
		{"DELETE", "/groups/11@g.us/subgroups/13@g.us", 204, ""},
		{"PUT", "/groups/11@g.us/subgroups/14@g.us", 409, "GROUP_ALREADY_LINKED"},
		{"PUT", "/groups/12@g.us/subgroups/13@g.us", 422, "NOT_A_COMMUNITY"},
	} {
		for _, node := range nodes {
			if got := fetch(t, c.method, "http://"+node.public+c.path, "", cliente); got.code != c.status || !strings.Contains(got.body, c.code) {
				t.Errorf("%s %s: got %d %s, want %d %s", c.method, c.path, got.code, got.body, c.status, c.code)
			}
		}
	}
}
