package server

import (
	"encoding/json"
	"errors"
	"time"
	"unicode/utf8"

	"session-manager/bench/emulator/stanza"
)

// A profile has two about texts. Current apps show the text status, which a GraphQL mutation sets. Older clients know only the status.
// WhatsApp doesn't copy one to the other, so its own apps write both.

// Limits of the two texts, in characters.
const maxTextStatus, maxStatus = 50, 139

// aboutQueries holds the GraphQL queries about profiles.
var aboutQueries = map[string]mexHandler{"9152604461510864": (*Server).mexSetAbout}

// TextStatus is the about text that current apps show.
type TextStatus struct {
	Text    string    `json:"text"`
	Emoji   string    `json:"emoji,omitempty"`
	Seconds int       `json:"seconds,omitempty"` // how long apps show it; -1 for no limit, as is 0 in a change
	At      time.Time `json:"at,omitzero"`       // when it was set; in a change, it defaults to now
}

// mexSetAbout sets the text status. A null text clears it, and only then may the duration be 0.
func (s *Server) mexSetAbout(d *device, variables json.RawMessage) (map[string]any, *iqError) {
	const field = "xwa2_update_text_status"
	var in struct {
		Input struct {
			Text    *string
			Emoji   struct{ Content string }
			Seconds *int `json:"ephemeral_duration_sec"`
		}
	}
	if json.Unmarshal(variables, &in) != nil || in.Input.Seconds == nil {
		return nil, badRequest(errors.New("input.ephemeral_duration_sec"))
	}
	status := TextStatus{Emoji: in.Input.Emoji.Content, Seconds: *in.Input.Seconds, At: time.Now()}
	if text := in.Input.Text; text != nil {
		if *text == "" || status.Seconds == 0 || utf8.RuneCountInString(*text) > maxTextStatus {
			return mexFailure(field, 400, "Bad Request"), nil
		}
		status.Text = *text
	}
	d.account.profile.textStatus = status
	return map[string]any{field: map[string]any{"result": "SUCCESS"}}, nil
}

// setStatus sets the about text that older clients read.
func (s *Server) setStatus(d *device, n *node) ([]node, *iqError) {
	text := stanza.ChildBytes(n, "status")
	if utf8.RuneCount(text) > maxStatus {
		return nil, errNotAcceptable
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d.account.profile.about, d.account.profile.since = string(text), time.Now()
	return nil, nil
}

// aboutNode returns the account's status, or a 401 status if it is hidden.
func (a *account) aboutNode(to *account, token []byte) node {
	if !a.shows(privacyAbout, to, token) {
		return node{Tag: "status", Attrs: attrs{"code": 401}}
	}
	n := node{Tag: "status", Attrs: attrs{}, Content: []byte(a.profile.about)}
	if !a.profile.since.IsZero() {
		n.Attrs["t"] = a.profile.since.Unix()
	}
	return n
}

// textStatusNode returns the account's text status, even if it has expired, or an error if it is hidden.
func (a *account) textStatusNode(to *account, token []byte) node {
	n, status := node{Tag: "text_status"}, a.profile.textStatus
	if !a.shows(privacyAbout, to, token) {
		n.Content = []node{{Tag: "error", Attrs: attrs{"code": 401, "text": "not-authorized"}}}
		return n
	}
	if !status.At.IsZero() {
		n.Attrs = attrs{"last_update_time": status.At.Unix(), "ephemeral_duration_sec": status.Seconds}
	}
	if status.Text != "" {
		n.Attrs["text"] = status.Text
	}
	if status.Emoji != "" {
		n.Content = []node{{Tag: "emoji", Attrs: attrs{"content": status.Emoji}}}
	}
	return n
}
