package groupchat

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// CreateQuery creates a group. WhatsApp answers a repetition under the same key with the group that it has created. ReadCreated reads the
// answer.
func CreateQuery(key string, set account.GroupSettings, people []Person) waBinary.Node {
	n := waBinary.Node{Tag: "create", Attrs: waBinary.Attrs{"key": key, "subject": *set.Subject}}
	content := participants(people, false, true)
	if set.Description != nil && *set.Description != "" {
		content = append(content, waBinary.Node{Tag: "description", Attrs: waBinary.Attrs{"id": key}, Content: body(*set.Description)})
	}
	content = append(content, addMode(set.MembersAdd == nil || *set.MembersAdd))
	if isOn(set.Locked) {
		content = append(content, waBinary.Node{Tag: "locked"})
	}
	if isOn(set.Announce) {
		content = append(content, waBinary.Node{Tag: "announcement"})
	}
	lasts := waBinary.Node{Tag: "ephemeral", Attrs: waBinary.Attrs{"expiration": 0}}
	if set.Disappearing != nil && *set.Disappearing != 0 {
		lasts.Attrs = waBinary.Attrs{"expiration": *set.Disappearing, "trigger": "1"}
	}
	n.Content = append(content, lasts, approval(isOn(set.JoinApproval)))
	return n
}

func isOn(flag *bool) bool { return flag != nil && *flag }

// ReadCreated reads the answer to CreateQuery. created is the <group> node, for Read and for Results ("add"). It is nil if an earlier query
// has created the group, of which WhatsApp then names the JID alone.
func ReadCreated(answer *waBinary.Node) (group types.JID, created *waBinary.Node, err error) {
	row, err := Row(answer)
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
