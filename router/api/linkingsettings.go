package api

import (
	"encoding/json"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// linkingBody is the JSON form of the settings that keep an account linked to its phone.
type linkingBody struct {
	KeepActive    bool    `json:"keep_active"`
	ExpectedPhone *string `json:"expected_phone"`
}

func showLinking(set *account.Settings) linkingBody {
	return linkingBody{KeepActive: !set.NoKeepActive, ExpectedPhone: rest.OrNull(set.ExpectedPhone)}
}

// linkingSetters decode the fields of linkingBody, which aren't stored as callers write them.
var linkingSetters = map[string]func(set *account.Settings, name string, value json.RawMessage) error{
	"keep_active":    setKeepActive,
	"expected_phone": setExpectedPhone,
}

func setKeepActive(set *account.Settings, name string, value json.RawMessage) error {
	var keep bool
	err := setField(&keep, name, value)
	set.NoKeepActive = !keep && string(value) != "null"
	return err
}

func setExpectedPhone(set *account.Settings, name string, value json.RawMessage) error {
	if string(value) == "null" || string(value) == `""` {
		set.ExpectedPhone = ""
		return nil
	}

	text, _ := jsonbody.Text(value) // Parse rejects the empty text that other types yield
	number, err := phonenumber.Parse(text)
	if err != nil {
		return fmt.Errorf("%w: %s %w", account.ErrInvalidSetting, name, err)
	}
	set.ExpectedPhone = number
	return nil
}
