package payload

import (
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// PersonID returns both addresses of a person, as far as the account knows them. alt is the other address, if WhatsApp has sent it.
func (p People) PersonID(jid, alt types.JID) account.PersonID {
	pn, lid := p.addresses(jid, alt)
	return account.PersonID{Phone: pn.User, LID: lid.String()}
}
