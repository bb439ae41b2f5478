package api

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
)

const (
	maxCallbackData = 512 // characters
	maxChoices      = 100
)

// remarkFields are those of all types that refusals don't list: the contract fixes these to the byte.
var remarkFields = []string{"callback_data", "choices"}

// remarks reads what the message's events say, and phones don't show. It takes its fields out of the object.
func (r *Fields) remarks(m *account.Message) {
	m.CallbackData = r.Text("callback_data")
	if utf8.RuneCountInString(m.CallbackData) > maxCallbackData {
		r.Fail("callback_data has %d characters at most", maxCallbackData)
	}
	if !isEmpty(r.Raw["choices"]) {
		m.Choices = r.choices()
	}
	for _, name := range remarkFields {
		delete(r.Raw, name)
	}
}

// choices reads the answers that a text offers.
func (r *Fields) choices() *account.Choices {
	c := Fields{Raw: Field[map[string]json.RawMessage](r, "choices", `{"kind","options"}`)}
	c.only([]string{"kind", "options"})
	choices := &account.Choices{Kind: c.Text("kind")}
	if choices.Kind != account.ButtonChoices && choices.Kind != account.ListChoices {
		c.Fail("kind must be %s or %s", account.ButtonChoices, account.ListChoices)
	}
	list := Field[[]map[string]json.RawMessage](&c, "options", `a list of {"id","title","description"}`)
	if len(list) < 1 || len(list) > maxChoices {
		c.Fail("options must be 1 to %d", maxChoices)
	}
	for _, in := range list {
		o := Fields{Raw: in}
		o.only([]string{"id", "title", "description"})
		option := account.Option{ID: o.digits("id"), Title: o.digits("title"), Description: o.Text("description")}
		if option.ID == "" || strings.TrimSpace(option.Title) == "" || isLong(option.ID) || isLong(option.Title) || isLong(option.Description) {
			o.Fail("id and title must have 1 to %[1]d characters, and description %[1]d at most", account.MaxTitle)
		}
		if o.Problem != "" {
			c.Fail("options: %s", o.Problem)
		}
		choices.Options = append(choices.Options, option)
	}
	if c.Problem != "" {
		r.Fail("choices: %s", c.Problem)
	}
	return choices
}

func isLong(text string) bool { return utf8.RuneCountInString(text) > account.MaxTitle }
