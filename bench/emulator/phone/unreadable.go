package phone

import (
	"fmt"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// Values of SendRequest.Unreadable. The recipient's phone can read the message in both cases.
const (
	// Unavailable gives linked devices an <unavailable> node instead of a ciphertext, as WhatsApp often does with the first message that
	// follows a tap on an ad. Only their phone can supply a copy.
	Unavailable = "unavailable"
	// Damaged gives the recipient's linked devices a ciphertext that they can't decrypt. The sender and their phone both supply a copy.
	Damaged = "damaged"
)

// setUnreadable validates and sets how a message fails to reach linked devices. how may be empty.
func (msg *outgoing) setUnreadable(how string) error {
	if how != "" && how != Unavailable && (how != Damaged || msg.inGroup()) {
		return fmt.Errorf("%w: unreadable %q: want unavailable or, outside groups, damaged", server.ErrBadInput, how)
	}
	msg.unreadable = how
	return nil
}

// makeUnreadable changes the stanza of a message as setUnreadable has specified.
func (msg *outgoing) makeUnreadable(n *node) {
	switch msg.unreadable {
	case Unavailable:
		n.Content = append(n.GetChildren(), node{Tag: "unavailable"}) // tells the server to withhold the ciphertexts
	case Damaged:
		participants, _ := stanza.Child(n, "participants")
		for _, part := range participants.GetChildren() {
			if to := stanza.JID(&part, "jid"); to.User == msg.to.User && to.Device != 0 {
				clear(stanza.ChildBytes(&part, "enc"))
			}
		}
	}
}
