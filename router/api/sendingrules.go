package api

import (
	"encoding/json"
	"fmt"

	"session-manager/node/account"
	"session-manager/router/internal/jsonbody"
)

// rulesBody is the part of an account's settings that shows its account.SendingRules.
type rulesBody struct {
	OutboxPace       int64      `json:"outbox_pace_ms"`
	Hours            *hoursBody `json:"sending_hours"`
	NewChatsPerDay   *int       `json:"new_chats_per_day"`
	OptOutKeywords   []string   `json:"opt_out_keywords"`
	OptInKeywords    []string   `json:"opt_in_keywords"`
	OptOutReply      string     `json:"opt_out_reply"`
	ReplyAfterOptOut bool       `json:"reply_after_opt_out"`
}

type hoursBody struct {
	From     string   `json:"from"`
	To       string   `json:"to"`
	Timezone string   `json:"timezone"`
	Days     []string `json:"days,omitempty"`
}

func showRules(r *account.SendingRules) rulesBody {
	body := rulesBody{
		OutboxPace:       r.OutboxPace().Milliseconds(),
		OptOutKeywords:   r.OptOutKeywords.List(),
		OptInKeywords:    r.OptInKeywords.List(),
		OptOutReply:      r.OptOutReply,
		ReplyAfterOptOut: r.ReplyAfterOptOut,
	}
	if h := r.Hours; h != (account.SendingHours{}) {
		body.Hours = &hoursBody{From: h.From, To: h.To, Timezone: h.Timezone, Days: h.DayNames()}
	}
	if r.NewChatsPerDay > 0 {
		body.NewChatsPerDay = &r.NewChatsPerDay
	}
	return body
}

// ruleSetters has a function for each setting in account.SendingRules, which decodes the setting's value from a patch. Errors wrap
// account.ErrInvalidSetting.
var ruleSetters = map[string]func(r *account.SendingRules, name string, value json.RawMessage) error{
	"outbox_pace_ms": func(r *account.SendingRules, name string, value json.RawMessage) error {
		if r.OutboxPaceMillis = nil; string(value) == "null" {
			return nil
		}
		r.OutboxPaceMillis = new(int) // copies of the settings share the old value
		return setRuleField(r.OutboxPaceMillis, name, value, "a whole number")
	},
	"sending_hours": func(r *account.SendingRules, _ string, value json.RawMessage) (err error) {
		r.Hours, err = parseSendingHours(value)
		return err
	},
	"new_chats_per_day": func(r *account.SendingRules, name string, value json.RawMessage) error {
		return setRuleField(&r.NewChatsPerDay, name, value, "a whole number")
	},
	"opt_out_keywords": func(r *account.SendingRules, name string, value json.RawMessage) (err error) {
		r.OptOutKeywords, err = parseKeywords(name, value)
		return err
	},
	"opt_in_keywords": func(r *account.SendingRules, name string, value json.RawMessage) (err error) {
		r.OptInKeywords, err = parseKeywords(name, value)
		return err
	},
	"opt_out_reply": func(r *account.SendingRules, name string, value json.RawMessage) error {
		return setRuleField(&r.OptOutReply, name, value, "a string")
	},
	"reply_after_opt_out": func(r *account.SendingRules, name string, value json.RawMessage) error {
		return setRuleField(&r.ReplyAfterOptOut, name, value, "true or false")
	},
}

// affectsOutbox reports whether a patch of the settings may let waiting items go.
func affectsOutbox(patch []byte) bool {
	fields, _ := jsonbody.Object(patch) // an invalid patch has no fields
	for name := range fields {
		if ruleSetters[name] != nil || name == "send_pace_ms" {
			return true
		}
	}
	return false
}

// setRuleField is like setField, with an error for the caller. want describes the expected type.
func setRuleField(field any, name string, value json.RawMessage, want string) error {
	if setField(field, value) != nil {
		return fmt.Errorf("%w: %s must be %s", account.ErrInvalidSetting, name, want)
	}
	return nil
}

func parseKeywords(name string, value json.RawMessage) (account.Keywords, error) {
	var list []string
	if err := setRuleField(&list, name, value, "a list of strings"); err != nil {
		return "", err
	}
	return account.NewKeywords(name, list)
}

func parseSendingHours(value json.RawMessage) (account.SendingHours, error) {
	const want = "an object with from, to, timezone and optionally days"
	var in map[string]json.RawMessage
	if err := setRuleField(&in, "sending_hours", value, want); err != nil || in == nil {
		return account.SendingHours{}, err
	}
	var h hoursBody
	texts := map[string]*string{"from": &h.From, "to": &h.To, "timezone": &h.Timezone}
	for name, value := range in {
		var err error
		switch {
		case texts[name] != nil:
			err = setRuleField(texts[name], "sending_hours."+name, value, "a string")
		case name == "days":
			err = setRuleField(&h.Days, "sending_hours.days", value, `a list such as ["mon","tue"]`)
		default:
			err = fmt.Errorf("%w: sending_hours must be %s: unknown field %.64q", account.ErrInvalidSetting, want, name)
		}
		if err != nil {
			return account.SendingHours{}, err
		}
	}
	return account.NewSendingHours(h.From, h.To, h.Timezone, h.Days)
}
