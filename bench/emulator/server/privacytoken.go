package server

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/stanza"
)

// A privacy token (trusted contact token, tctoken) lets its holder message the account that issued it. Clients issue
// one to each person they message and renew it weekly. A token is valid for four weeks.

const (
	tokenPeriod  = 7 * 24 * time.Hour
	tokenPeriods = 4
)

// nackReachout is the ack error for a restricted account's message that would start a chat.
const nackReachout = 463

// privacyToken is a token that an account has received.
type privacyToken struct {
	token []byte
	at    time.Time
}

func (t privacyToken) period() int64 { return t.at.Unix() / int64(tokenPeriod.Seconds()) }

// issueTokenLocked gives other a token, unless it already has one from this period.
func (a *account) issueTokenLocked(other *account) {
	fresh := privacyToken{make([]byte, 11), time.Now()}
	if a == other || other.tokens[a].period() == fresh.period() {
		return
	}
	_, _ = rand.Read(fresh.token)
	other.tokens[a] = fresh
}

// issueTokensLocked handles the tokens that a linked device issues for its account.
func (s *Server) issueTokensLocked(d *device, tokens *node) {
	for _, n := range tokens.GetChildren() {
		if other := s.accountLocked(stanza.JID(&n, "jid")); other != nil && stanza.Text(&n, "type") == "trusted_contact" {
			d.account.issueTokenLocked(other)
		}
	}
}

// SendToken makes a phone issue its privacy token to another account, and notifies that account's linked devices. Otherwise devices get
// tokens only with the history. It returns ErrNotFound if either number isn't registered.
func (s *Server) SendToken(number, to string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	accounts, err := s.accountsLocked([]string{number, to})
	if err != nil {
		return err
	}
	issuer, holder := accounts[0], accounts[1]
	if issuer == holder {
		return fmt.Errorf("%w: a phone can't send a token to itself", ErrBadInput)
	}
	issuer.issueTokenLocked(holder)
	issued := holder.tokens[issuer]
	token := node{Tag: "token", Attrs: attrs{"type": "trusted_contact", "t": issued.at.Unix()}, Content: issued.token}
	tokens := node{Tag: "tokens", Content: []node{token}}
	for _, d := range holder.sortedDevices() {
		s.deliverLocked(d, notification("privacy_token", s.nextIDLocked("token"), attrs{"from": issuer.LID}, tokens))
	}
	return nil
}

// reachoutLocked applies the reachout fault. It returns the error code for a restricted account's message that lacks a
// valid token from the recipient, or 0.
func (s *Server) reachoutLocked(m *envelope) int {
	if m.target == nil || m.target == m.sender || m.resend() || s.faults.Find(fault.Reachout, m.sender.Number) == nil {
		return 0
	}
	provided := m.sender.tokens[m.target]
	now := privacyToken{at: time.Now()}.period()
	if provided.token != nil && bytes.Equal(provided.token, stanza.ChildBytes(m.node, "tctoken")) && now-provided.period() < tokenPeriods {
		return 0
	}
	return nackReachout
}

// Contact is a person with whom an account has exchanged messages.
type Contact struct {
	Person
	Token   []byte // the contact's privacy token for the account, or nil
	TokenAt time.Time
}

// Contacts returns an account's contacts, ordered by phone number.
func (s *Server) Contacts(person types.JID) []Contact {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accountLocked(person)
	if a == nil {
		return nil
	}
	var all []Contact
	for other := range a.contacts {
		provided := a.tokens[other]
		all = append(all, Contact{Person: other.Person, Token: provided.token, TokenAt: provided.at})
	}
	slices.SortFunc(all, func(x, y Contact) int { return cmp.Compare(x.Number, y.Number) })
	return all
}
