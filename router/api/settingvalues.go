package api

import (
	"encoding/json"
	"fmt"
	"reflect"

	"session-manager/node/account"
	"session-manager/node/lib/numberplan"
	"session-manager/router/internal/jsonbody"
)

type hoursBody struct {
	From     string   `json:"from"`
	To       string   `json:"to"`
	Timezone string   `json:"timezone"`
	Days     []string `json:"days,omitempty"`
}

// showSetting returns the value of a setting for a response.
func showSetting(setting account.Setting, set *account.Settings) any {
	field := setting.Field(set)
	switch isZero := reflect.ValueOf(field).Elem().IsZero(); {
	case isZero && setting.ZeroIsNull:
		return nil
	case isZero && setting.Choices != nil:
		return setting.Choices[0]
	case isZero && setting.Default != 0:
		return setting.Default
	}

	switch v := field.(type) {
	case *account.ProxySetting:
		return account.RedactProxy(string(*v))
	case *account.InvertedSetting:
		return !*v
	case *account.Keywords:
		return v.List()
	case *account.SendingHours:
		return hoursBody{From: v.From, To: v.To, Timezone: v.Timezone, Days: v.DayNames()}
	}
	return field
}

// decodeSetting decodes a value of a patch into a setting's field. Its error wraps account.ErrInvalidSetting.
func decodeSetting(field any, name string, value json.RawMessage) (err error) {
	switch v := field.(type) {
	case *account.ProxySetting:
		*v, err = parseProxySetting(name, value, *v)
	case *account.InvertedSetting:
		err = setField(v, name, value)
		*v = !*v && string(value) != "null"
	case *account.PhoneSetting:
		*v, err = parsePhoneSetting(name, value)
	case *account.Keywords:
		*v, err = parseKeywords(name, value)
	case *account.SendingHours:
		*v, err = parseSendingHours(value)
	default:
		err = setField(field, name, value)
	}
	return err
}

// setField decodes the value of a setting into the variable that field points to. null sets the zero value.
func setField(field any, name string, value json.RawMessage) error {
	reflect.ValueOf(field).Elem().SetZero()
	if !jsonbody.Unmarshal(value, field) {
		return fmt.Errorf("%w: %s must be %s", account.ErrInvalidSetting, name, jsonbody.Expected(field))
	}
	return nil
}

// parseProxySetting keeps the stored proxy if value is its masked form, and rejects any other URL with a masked password.
func parseProxySetting(name string, value json.RawMessage, stored account.ProxySetting) (account.ProxySetting, error) {
	var proxy string
	if err := setField(&proxy, name, value); err != nil || proxy == "" {
		return "", err
	}
	if proxy == account.RedactProxy(string(stored)) {
		return stored, nil
	}

	if u, err := account.ParseProxy(proxy); err == nil {
		if _, hasPassword := u.User.Password(); hasPassword && u.String() == u.Redacted() {
			return "", fmt.Errorf("%w: %s has the masked password xxxxx, but isn't the stored proxy; send the real password",
				account.ErrInvalidSetting, name)
		}
	}
	return account.ProxySetting(proxy), nil
}

func parsePhoneSetting(name string, value json.RawMessage) (account.PhoneSetting, error) {
	if string(value) == "null" || string(value) == `""` {
		return "", nil
	}

	text, _ := jsonbody.Text(value) // Parse rejects the empty text that other types yield
	number, err := numberplan.Parse(text)
	if err != nil {
		return "", fmt.Errorf("%w: %s %w", account.ErrInvalidSetting, name, err)
	}
	return account.PhoneSetting(number), nil
}

func parseKeywords(name string, value json.RawMessage) (account.Keywords, error) {
	var list []string
	if err := setField(&list, name, value); err != nil {
		return "", err
	}
	return account.NewKeywords(name, list)
}

func parseSendingHours(value json.RawMessage) (account.SendingHours, error) {
	const want = "an object with from, to, timezone and optionally days"
	var in map[string]json.RawMessage
	if !jsonbody.Unmarshal(value, &in) {
		return account.SendingHours{}, fmt.Errorf("%w: sending_hours must be %s", account.ErrInvalidSetting, want)
	} else if in == nil {
		return account.SendingHours{}, nil
	}

	var h hoursBody
	texts := map[string]*string{"from": &h.From, "to": &h.To, "timezone": &h.Timezone}
	for name, value := range in {
		var err error
		switch {
		case texts[name] != nil:
			err = setField(texts[name], "sending_hours."+name, value)
		case name == "days":
			err = setField(&h.Days, "sending_hours.days", value)
		default:
			err = fmt.Errorf("%w: sending_hours must be %s: unknown field %.64q", account.ErrInvalidSetting, want, name)
		}
		if err != nil {
			return account.SendingHours{}, err
		}
	}
	return account.NewSendingHours(h.From, h.To, h.Timezone, h.Days)
}
