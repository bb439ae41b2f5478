package phone

import (
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/server"
)

// Invitation is an invitation to join a group.
type Invitation struct {
	Group     string    `json:"group"` // JID
	Subject   string    `json:"subject"`
	Code      string    `json:"code"`
	ExpiresAt time.Time `json:"expires_at"`
}

func invitationOf(m *waE2E.GroupInviteMessage) *Invitation {
	return &Invitation{m.GetGroupJID(), m.GetGroupName(), m.GetInviteCode(), time.Unix(m.GetInviteExpiration(), 0).UTC()}
}

// Accept accepts the group invitation in a message that a phone has received. It returns ErrNotFound if the inbox has
// no such invitation and ErrConflict if the server rejects it.
func (ps *Phones) Accept(number, messageID string) error {
	inbox, err := ps.Inbox(number)
	if err != nil {
		return err
	}
	for _, m := range inbox {
		if m.ID != messageID || m.Invitation == nil {
			continue
		}
		person, err := ps.server.Find(number)
		if err != nil {
			return err
		}
		by, err := ps.server.Find(m.From)
		if err != nil {
			return err
		}
		group, err := types.ParseJID(m.Invitation.Group)
		if err != nil {
			return fmt.Errorf("%w: %w", server.ErrBadInput, err)
		}
		return ps.server.AcceptInvitation(person, group, m.Invitation.Code, by.LID)
	}
	return fmt.Errorf("%w: no invitation in message %q", server.ErrNotFound, messageID)
}
