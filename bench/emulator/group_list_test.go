package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// queryGroups sends a query for several groups and returns the results by group JID.
func queryGroups(c *client, query node) map[string]node {
	c.t.Helper()
	resp, err := internals(c).SendIQ(c.t.Context(), whatsmeow.DangerousInfoQuery{
		Namespace: "w:g2", Type: "get", To: types.GroupServerJID, Content: []node{query},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	rows := make(map[string]node)
	groups, _ := stanza.Child(resp, "groups")
	for _, row := range groups.GetChildren() {
		rows[stanza.Text(&row, "id")+"@g.us"] = row
	}
	return rows
}

func groupNodes(names ...string) (nodes []node) {
	for _, name := range names {
		g, _ := types.ParseJID(name)
		nodes = append(nodes, node{Tag: "group", Attrs: attrs{"jid": g}})
	}
	return nodes
}

// A list includes members and descriptions only on request. Groups beyond the member limit are truncated to their size,
// and whatsmeow treats them as empty.
func TestGroupListsAreTruncated(t *testing.T) {
	t.Parallel()
	e := start(t, Options{Groups: server.GroupListLimits{MaxMembers: 5}})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, ana)
	var groups []string
	for range 2 {
		name, err := e.AddGroup("los tres", []string{beto, ana, caro})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := e.ChangeGroup(name, server.GroupChange{Description: new("de qué va")}); err != nil {
			t.Fatal(err)
		}
		groups = append(groups, name)
	}
	others, err := e.AddGroup("sin ana", []string{beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	for name, list := range map[string]struct {
		query                            node
		members, descriptions, truncated int
	}{
		"all":          {node{Tag: "participating"}, 0, 0, 0},
		"descriptions": {node{Tag: "participating", Content: []node{{Tag: "description"}}}, 0, 2, 0},
		"members":      {node{Tag: "participating", Content: []node{{Tag: "participants"}}}, 3, 0, 1},
		"by JID":       {node{Tag: "query", Content: groupNodes(groups...)}, 3, 1, 1},
	} {
		members, descriptions, truncated := 0, 0, 0
		rows := queryGroups(c, list.query)
		for _, row := range rows {
			members += len(row.GetChildrenByTag("participant"))
			descriptions += len(row.GetChildrenByTag("description"))
			if stanza.Text(&row, "truncated") == "true" {
				truncated++
			}
			if stanza.Number(&row, "size") != 3 || (stanza.Text(&row, "subject") == "") != (stanza.Text(&row, "truncated") == "true") {
				t.Errorf("%s: %v", name, &row)
			}
		}
		if len(rows) != 2 || members != list.members || descriptions != list.descriptions || truncated != list.truncated {
			t.Errorf("%s: %d rows, %d members, %d descriptions, %d truncated", name, len(rows), members, descriptions, truncated)
		}
	}
	rejected := queryGroups(c, node{Tag: "query", Content: groupNodes(others, "1@g.us")})
	for name, code := range map[string]string{others: "403", "1@g.us": "404"} {
		if row := rejected[name]; stanza.Text(&row, "error") != code {
			t.Errorf("%s: %v", name, &row)
		}
	}
	all, err := c.GetJoinedGroups(t.Context())
	if err != nil || len(all) != 2 || len(all[0].Participants)+len(all[1].Participants) != 3 {
		t.Errorf("%+v %v", all, err)
	}
}

// A group that isn't migrated to LIDs identifies members by phone number, and delivers messages normally.
func TestGroupAddressedByPhoneNumber(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	name, err := e.AddGroup("viejo", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.SetGroupKind(name, server.GroupKind{ByPhone: true, Suspended: true}); err != nil {
		t.Fatal(err)
	}
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Suspended })
	g, _ := types.ParseJID(name)
	info, err := c.GetGroupInfo(t.Context(), g)
	if err != nil || info.AddressingMode != types.AddressingModePN || info.OwnerJID != userJID(beto) || !info.Suspended {
		t.Fatalf("%+v %v", info, err)
	}
	if p := info.Participants[0]; p.JID != userJID(beto) || p.LID != lidJID(beto) {
		t.Errorf("%+v", p)
	}
	if err := e.SetGroupKind(name, server.GroupKind{ByPhone: true}); err != nil {
		t.Fatal(err)
	}
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Unsuspended })
	if _, err := c.SendMessage(t.Context(), g, textMessage("hola")); err != nil {
		t.Fatal(err)
	}
	if m := inboxOf(t, e, beto, 1)[0]; m.Text != "hola" || m.Chat != name {
		t.Errorf("%+v", m)
	}
}
