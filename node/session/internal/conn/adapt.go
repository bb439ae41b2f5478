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

// optionalGroupAttrs lists, for each change of a group, an attribute that whatsmeow requires and WhatsApp Web doesn't.
var optionalGroupAttrs = map[string]string{
	"subject": "s_t", "announcement": "v_id", "not_announcement": "v_id", "unlink": "unlink_reason",
}

// adaptGroupNotification adds the missing attributes of optionalGroupAttrs.
func adaptGroupNotification(stanza *waBinary.Node) {
	changes := stanza.GetChildren()
	for i, change := range changes {
		name, ok := optionalGroupAttrs[change.Tag]
		if !ok || change.Attrs[name] != nil {
			continue
		}

		if change.Attrs == nil {
			changes[i].Attrs = waBinary.Attrs{}
		}
		changes[i].Attrs[name] = ""
		if name == "s_t" { // the time of the change
			changes[i].Attrs[name] = stanza.Attrs["t"]
		}
	}
}
