package conn

import (
	waBinary "go.mau.fi/whatsmeow/binary"
)

// adaptStanza rewrites an incoming stanza that WhatsApp Web accepts into a form that whatsmeow reads. whatsmeow would acknowledge it and
// lose its content.
func adaptStanza(stanza *waBinary.Node) {
	switch {
	case stanza.Tag == "receipt":
		adaptReceipt(stanza)
	case stanza.Tag == "notification" && stanza.Attrs["type"] == "w:gp2":
		adaptGroupNotification(stanza)
	}
}

// adaptGroupNotification adds what whatsmeow requires of a group's changes and WhatsApp Web doesn't, and gives changes of a community's
// admins the tags that whatsmeow knows.
func adaptGroupNotification(stanza *waBinary.Node) {
	changes := stanza.GetChildren()
	for i := range changes {
		switch change := &changes[i]; change.Tag {
		case "subject":
			setDefault(change, "s_t", stanza.Attrs["t"])
		case "announcement", "not_announcement":
			setDefault(change, "v_id", "")
		case "unlink":
			setDefault(change, "unlink_reason", "")
		case "description":
			if len(change.GetChildren()) == 0 {
				change.Content = []waBinary.Node{{Tag: "delete"}}
			}
		case "linked_group_promote":
			change.Tag = "promote"
		case "linked_group_demote":
			change.Tag = "demote"
		}
	}
}

// setDefault sets an attribute that is missing.
func setDefault(n *waBinary.Node, name string, value any) {
	if n.Attrs == nil {
		n.Attrs = waBinary.Attrs{}
	}
	if n.Attrs[name] == nil {
		n.Attrs[name] = value
	}
}
