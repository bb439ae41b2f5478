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
		return setField(&r.OutboxPaceMillis, name, value)
	},
	"sending_hours": func(r *account.SendingRules, _ string, value json.RawMessage) (err error) {
		r.Hours, err = parseSendingHours(value)
		return err
	},
	"new_chats_per_day": func(r *account.SendingRules, name string, value json.RawMessage) error {
		return setField(&r.NewChatsPerDay, name, value)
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
		return setField(&r.OptOutReply, name, value)
	},
	"reply_after_opt_out": func(r *account.SendingRules, name string, value json.RawMessage) error {
		return setField(&r.ReplyAfterOptOut, name, value)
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
