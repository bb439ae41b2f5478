package groupchat

import (
	"slices"
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// CreateCommunityQuery returns the query that creates a community with the subject and description of settings. WhatsApp creates the
// announcement group by itself. ReadCreated parses the response.
func CreateCommunityQuery(key string, settings account.GroupSettings) waBinary.Node {
	parent := waBinary.Node{Tag: "parent", Attrs: waBinary.Attrs{"default_membership_approval_mode": "request_required"}}
	return createNode(key, settings, parent)
}

// SubgroupsQuery returns the query for the groups of a community, which must be addressed to it. ReadSubgroups parses the response.
func SubgroupsQuery() waBinary.Node { return waBinary.Node{Tag: "sub_groups"} }

// ReadSubgroups returns the groups of a community, ordered by JID.
func ReadSubgroups(resp *waBinary.Node) ([]account.Subgroup, error) {
	rows, ok := resp.GetOptionalChildByTag("sub_groups")
	if !ok {
		return nil, missingNodeError("sub_groups")
	}
	var subgroups []account.Subgroup
	for _, row := range rows.GetChildrenByTag("group") {
		g := Read(&row).info
		subgroups = append(subgroups, account.Subgroup{
			ID: jidOf(&row).String(), Subject: g.Subject, Size: g.Size, Announcements: g.Announcements,
		})
	}
	slices.SortFunc(subgroups, func(a, b account.Subgroup) int { return strings.Compare(a.ID, b.ID) })
	return subgroups, nil
}

// LinkQuery returns the query that links a group to a community, or unlinks it. It must be addressed to the community. ReadLinked parses
// the response.
func LinkQuery(group types.JID, unlink bool) waBinary.Node {
	const linkType = string(types.GroupLinkChangeTypeSub)
	rows := []waBinary.Node{{Tag: "group", Attrs: waBinary.Attrs{"jid": group}}}
	if unlink {
		return waBinary.Node{Tag: "unlink", Attrs: waBinary.Attrs{"unlink_type": linkType}, Content: rows}
	}
	return waBinary.Node{Tag: "links", Content: []waBinary.Node{{Tag: "link", Attrs: waBinary.Attrs{"link_type": linkType}, Content: rows}}}
}

// ReadLinked returns the error code in the response to LinkQuery, which is 0 if the change was made. found is false if the response doesn't
// mention the group. whatsmeow's LinkGroup and UnlinkGroup ignore this code, so they report a refusal as a success.
func ReadLinked(resp *waBinary.Node) (code int, found bool) {
	row, found := resp.GetOptionalChildByTag("links", "link", "group")
	if !found {
		row, found = resp.GetOptionalChildByTag("unlink", "group")
	}
	if !found {
		return 0, false
	}
	return row.AttrGetter().OptionalInt("error"), true
}
