package session

import (
	"errors"
	"testing"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/numberform"
)

func TestOnlyTheExpectedPhoneCanLink(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	addPhone(t, fx, mine)
	addPhone(t, fx, friend)
	acct := newFakeAccount(t)
	acct.settings.ExpectedPhone = numberform.Other(mine)
	s := fx.start(acct)
	qr := fx.waitState(s, account.QRRequired)

	if _, err := s.pairer.PairByCode(t.Context(), friend); !errors.Is(err, account.ErrWrongPhone) {
		t.Errorf("got %v for another number's pairing code", err)
	}
	if _, err := fx.emu.Scan(t.Context(), friend, qr.QR); err == nil || len(fx.emu.Devices()) > 0 {
		t.Fatalf("another number was linked: %v", err)
	}
	if got := fx.waitState(s, account.AuthFailure); got.LastError.Code != codes.WrongPhone.Name || got.Phone != "" || got.LastPhone != "" {
		t.Errorf("got %+v after the refusal", got)
	}

	s.Wake()
	_, err := fx.emu.Scan(t.Context(), mine, fx.waitState(s, account.QRRequired).QR)
	fx.must(err)
	if got := fx.waitState(s, account.Ready); got.Unlinked.Code != "" {
		t.Errorf("got %+v after the link", got.Unlinked)
	}
}
