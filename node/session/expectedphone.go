package session

import (
	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/numberform"
	"session-manager/node/session/internal/lifecycle"
)

// isExpected reports whether the settings allow a number to be linked.
func (p *pairer) isExpected(number string) bool {
	expected := p.conn.Settings().ExpectedPhone
	return expected == "" || expected == number || expected == numberform.Other(number)
}

// allowLink is like isExpected for a phone that has scanned the code, and remembers a refusal.
func (p *pairer) allowLink(number string) bool {
	allowed := p.isExpected(number)
	p.refused.Store(!allowed)
	return allowed
}

// withRefusal returns how a connection ended, given that allowLink may have refused a phone. whatsmeow's PairError isn't enough,
// because WhatsApp may close the socket first.
func (p *pairer) withRefusal(how lifecycle.Ending) lifecycle.Ending {
	if !p.refused.Swap(false) {
		return how
	}

	switch how.(type) {
	case lifecycle.Stopped, lifecycle.Ordered:
		return how
	}
	return lifecycle.Refused{State: account.AuthFailure, Code: codes.WrongPhone.Name, Err: account.ErrWrongPhone}
}
