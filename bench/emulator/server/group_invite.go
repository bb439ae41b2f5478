package server

import (
	"crypto/rand"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// A person who can't be added to a group can be invited instead. WhatsApp gives the member who tried a code for that
// one person, to be sent in a GroupInviteMessage. The code doesn't work in an invite link.

// invitation is a personal invitation to a group.
type invitation struct {
	invitee, by *account
	until       time.Time
}

// invitationTTL is how long an invitation is valid.
const invitationTTL = 3 * 24 * time.Hour

// invitePerson creates an invitation and returns the node for the person's participant entry.
func (g *group) invitePerson(by, invitee *account) node {
	if g.invitations == nil {
		g.invitations = make(map[string]invitation)
	}
	code, until := rand.Text(), time.Now().Add(invitationTTL)
	g.invitations[code] = invitation{invitee, by, until}
	return node{Tag: "add_request", Attrs: attrs{"code": code, "expiration": until.Unix()}}
}

// isInviteQuery reports whether a query comes from a non-member who has an invite link or an invitation.
func isInviteQuery(n *node) bool {
	link, ok := stanza.Child(n, "invite")
	return ok && stanza.Text(link, "code") != "" || stanza.Has(n, "accept")
}

// handleInvite handles a query for which isInviteQuery is true.
func (s *Server) handleInvite(a *account, n *node, set bool) ([]node, *iqError) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if link, ok := stanza.Child(n, "invite"); ok {
		return s.followLinkLocked(a, stanza.Text(link, "code"), set)
	}
	accept, _ := stanza.Child(n, "accept")
	return nil, s.acceptLocked(a, stanza.JID(n, "to"), stanza.Text(accept, "code"), stanza.JID(accept, "admin"))
}

// acceptLocked adds an account that a member has invited.
func (s *Server) acceptLocked(a *account, to types.JID, code string, by types.JID) *iqError {
	g := s.groups[to.User]
	if g == nil {
		return errNoItem
	}
	switch i, ok := g.invitations[code]; {
	case !ok || i.invitee != a || i.by != s.accountLocked(by):
		return errNotAcceptable
	case g.has(a):
		return errConflict
	case time.Now().After(i.until):
		return errGone
	case g.full():
		return errFull
	}
	delete(g.invitations, code)
	s.addInvitedLocked(g, a)
	return nil
}

// AcceptInvitation accepts a group invitation on behalf of a phone. It returns ErrConflict if the server would reject
// the request from a client.
func (s *Server) AcceptInvitation(person Person, group types.JID, code string, by types.JID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if iqErr := s.acceptLocked(s.accounts[person.Number], group, code, by); iqErr != nil {
		return fmt.Errorf("%w: accept by %s: %d %s", ErrConflict, person.Number, iqErr.code, iqErr.text)
	}
	return nil
}
