package groupchat

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// CreateQuery returns the query that creates a group. WhatsApp responds to a retry with the same key with the existing
// group. community is the community in which to create the group, or the zero JID. ReadCreated parses the response.
func CreateQuery(key string, settings account.GroupSettings, people []Candidate, community types.JID) waBinary.Node {
	content := participants(people, false, true)
	if !community.IsEmpty() {
		content = append(content, waBinary.Node{Tag: "linked_parent", Attrs: waBinary.Attrs{"jid": community}})
	}
	mode := AddMode(settings.MembersAdd == nil || *settings.MembersAdd)
	content = append(content, waBinary.Node{Tag: "member_add_mode", Content: []byte(mode)})
	if isOn(settings.Locked) {
		content = append(content, waBinary.Node{Tag: "locked"})
	}
	if isOn(settings.Announce) {
		content = append(content, waBinary.Node{Tag: "announcement"})
	}
	ephemeral := waBinary.Node{Tag: "ephemeral", Attrs: waBinary.Attrs{"expiration": 0}}
	if settings.Disappearing != nil && *settings.Disappearing != 0 {
		ephemeral.Attrs = waBinary.Attrs{"expiration": *settings.Disappearing, "trigger": "1"}
	}
	return createNode(key, settings, append(content, ephemeral, approval(isOn(settings.JoinApproval)))...)
}

// createNode returns a <create> node with content, and with the subject and description of settings.
func createNode(key string, settings account.GroupSettings, content ...waBinary.Node) waBinary.Node {
	if settings.Description != nil && *settings.Description != "" {
		content = append(content, waBinary.Node{Tag: "description", Attrs: waBinary.Attrs{"id": key}, Content: body(*settings.Description)})
	}
	return waBinary.Node{Tag: "create", Attrs: waBinary.Attrs{"key": key, "subject": *settings.Subject}, Content: content}
}

func isOn(flag *bool) bool { return flag != nil && *flag }

// ReadCreated parses the response to CreateQuery. created is the <group> node, for Read and Results. It is nil if an
// earlier query created the group, in which case WhatsApp returns only the JID.
func ReadCreated(resp *waBinary.Node) (group types.JID, created *waBinary.Node, err error) {
	row, err := Row(resp)
	if err != nil {
		return group, nil, err
	}
	if group = jidOf(row); row.AttrGetter().OptionalString("id") == "" {
		return group, nil, nil
	}
	return group, row, nil
}

// jidOf returns the JID of a group from a node that has it, or only its user part.
func jidOf(row *waBinary.Node) types.JID {
	attrs := row.AttrGetter()
	if jid := attrs.OptionalJIDOrEmpty("jid"); !jid.IsEmpty() {
		return jid
	}
	return types.NewJID(attrs.OptionalString("id"), types.GroupServer)
}
