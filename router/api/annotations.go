package api

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/router/internal/jsonbody"
)

const (
	maxCallbackData = 512 // characters
	maxChoices      = 100
)

// annotationFields are accepted for all message types. Error messages don't list them, because the contract fixes those
// messages.
var annotationFields = []string{"callback_data", "choices"}

// annotations reads the fields that appear in a message's events but not on phones, and removes them from the object.
func (r *Fields) annotations(m *account.Message) {
	m.CallbackData = r.Text("callback_data")
	if utf8.RuneCountInString(m.CallbackData) > maxCallbackData {
		r.Fail("callback_data must be at most %d characters", maxCallbackData)
	}
	if !jsonbody.IsEmpty(r.Raw["choices"]) {
		m.Choices = r.choices()
	}
	for _, name := range annotationFields {
		delete(r.Raw, name)
	}
}

// switches are the boolean fields that all types of messages have.
type switches struct {
	byPerson, markdown, unlessBotPaused bool
	invalid                             string // the name of one whose value isn't a boolean
}

// takeSwitches reads the switches and removes them from a request's fields. An invalid one stays.
func takeSwitches(in map[string]json.RawMessage) (s switches) {
	take := func(name string, value *bool) {
		if jsonbody.Unmarshal(in[name], value) {
			delete(in, name)
		} else {
			s.invalid = name
		}
	}
	take("by_person", &s.byPerson)
	take("markdown", &s.markdown)
	take("unless_bot_paused", &s.unlessBotPaused)
	return s
}

// apply applies the switches to a message whose content is complete.
func (s *switches) apply(m *account.Message) {
	m.UnlessBotPaused = s.unlessBotPaused
	if s.byPerson {
		m.Origin = account.OriginPerson
	}

	if s.markdown {
		convertMarkdown(m)
	}
}

// choices reads the options that a message offers as replies.
func (r *Fields) choices() *account.Choices {
	c := Fields{Raw: Field[map[string]json.RawMessage](r, "choices", `{"kind","options"}`)}
	c.Only([]string{"kind", "options", "native"})
	choices := &account.Choices{Kind: c.Text("kind"), Native: c.Bool("native")}
	if choices.Kind != account.ButtonChoices && choices.Kind != account.ListChoices {
		c.Fail("kind must be %s or %s", account.ButtonChoices, account.ListChoices)
	}
	list := Field[[]map[string]json.RawMessage](&c, "options", `a list of {"id","title","description"}`)
	if len(list) < 1 || len(list) > maxChoices {
		c.Fail("options must have 1 to %d entries", maxChoices)
	}
	if choices.Native && len(list) > account.MaxNativeButtons {
		c.Fail("native buttons allow at most %d options", account.MaxNativeButtons)
	}
	for _, in := range list {
		o := Fields{Raw: in}
		o.Only([]string{"id", "title", "description"})
		option := account.Option{ID: o.Text("id"), Title: o.Text("title"), Description: o.Text("description")}
		if option.ID == "" || strings.TrimSpace(option.Title) == "" || isLong(option.ID) || isLong(option.Title) || isLong(option.Description) {
			o.Fail("id and title must be 1 to %[1]d characters, and description at most %[1]d", account.MaxTitle)
		}
		if choices.Native && slices.ContainsFunc(choices.Options, func(other account.Option) bool { return other.ID == option.ID }) {
			o.Fail("each native button needs its own id")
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
