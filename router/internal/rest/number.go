package rest

import (
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
)

// ResolveNumber returns the full number for an address in a country, which may be empty. An address that the country doesn't change keeps
// its spelling, because the stored hash of a request depends on it.
func ResolveNumber(address, country string) (string, error) {
	if country == "" {
		return address, nil
	}
	country, ok := numberplan.Country(country)
	if !ok {
		return address, account.ErrInvalidCountry
	}

	number, err := numberplan.ParseIn(address, country)
	asWritten, _ := phonenumber.Parse(address)
	switch {
	case errors.Is(err, numberplan.ErrAmbiguous):
		return address, fmt.Errorf("the number %.40q %w", address, err)
	case err != nil, number == asWritten: // the handler reads a JID, and rejects what is no address
		return address, nil
	}
	return number, nil
}
