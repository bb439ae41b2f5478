package server

import (
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"
)

const (
	minDigits = 5
	maxDigits = 15 // E.164
)

func checkNumber(number string) error {
	if len(number) < minDigits || len(number) > maxDigits || strings.Trim(number, "0123456789") != "" || number[0] == '0' {
		return fmt.Errorf("%w: number %q: want %d to %d digits with country code, no leading zero", ErrBadInput, number, minDigits, maxDigits)
	}
	return nil
}

// Digits returns the digits of a formatted phone number such as "+49 1520 000702", as needed for a JID.
func Digits(formatted string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, formatted)
}

// looksLikeNumber reports whether s contains only digits, common separators, and the invisible marks that come with
// text copied from an address book.
func looksLikeNumber(s string) bool {
	return strings.IndexFunc(s, func(r rune) bool {
		return (r < '0' || r > '9') && !strings.ContainsRune("+-./() \t\u00a0\u2009\u202a\u202b\u202c\u2011", r)
	}) < 0
}

// normalizeNumber returns the digits of a formatted phone number. It returns any other string unchanged.
func normalizeNumber(number string) string {
	if looksLikeNumber(number) {
		return Digits(number)
	}
	return number
}

// accountByNumberLocked finds an account by its phone number, which may be formatted, or by one of its JIDs.
func (s *Server) accountByNumberLocked(number string) (*account, error) {
	j := types.NewJID(number, types.DefaultUserServer)
	if strings.Contains(number, "@") {
		var err error
		if j, err = types.ParseJID(number); err != nil {
			return nil, fmt.Errorf("%w: JID %q: %w", ErrBadInput, number, err)
		}
	}
	if j.Server != types.HiddenUserServer {
		j.User = normalizeNumber(j.User)
	}
	if a := s.accountLocked(j); a != nil {
		return a, nil
	}
	if j.Server == types.DefaultUserServer {
		if err := checkNumber(j.User); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: phone %s", ErrNotFound, number)
}

// accountsLocked finds the accounts of several numbers or JIDs.
func (s *Server) accountsLocked(numbers []string) ([]*account, error) {
	var out []*account
	for _, number := range numbers {
		a, err := s.accountByNumberLocked(number)
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	return out, nil
}
