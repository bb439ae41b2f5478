package cloudapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
)

type interactive struct {
	Type   string     `json:"type"`
	Button *choice    `json:"button_reply,omitempty"`
	List   *choice    `json:"list_reply,omitempty"`
	Form   *formReply `json:"nfm_reply,omitempty"`
}

type choice struct {
	ID          string `json:"id"`
	Title       string `json:"title"`
	Description string `json:"description,omitempty"`
}

type formReply struct {
	Name     string `json:"name"`
	Body     string `json:"body"`
	Response string `json:"response_json"`
}

// templateButton is a tap on a button of a template.
type templateButton struct {
	Text    string `json:"text"`
	Payload string `json:"payload"`
}

// reply returns the body for a tapped button, a chosen row or a filled-in form. ok is false for any other message.
func (e *event) reply() (b body, ok bool) {
	var i interactive
	switch {
	case e.Form != nil:
		i = interactive{Type: "nfm_reply", Form: &formReply{Name: e.Form.Name, Body: e.fullText(), Response: "{}"}}
		if e.Form.Name == "galaxy_message" { // what phones call a flow
			i.Form.Name = "flow"
		}
		if response := strings.TrimSpace(e.Form.Response); strings.HasPrefix(response, "{") && json.Valid([]byte(response)) {
			i.Form.Response = response // clients parse it as an object without a check
		}
	case e.Choice == nil:
		return b, false
	case e.Type == "templateButtonReply":
		return body{Type: "button", Button: &templateButton{Text: e.Choice.Title, Payload: e.Choice.ID}}, true
	case e.Choice.Kind == account.ListChoices:
		i = interactive{Type: "list_reply", List: &choice{e.Choice.ID, e.Choice.Title, e.Choice.Description}}
	default:
		i = interactive{Type: "button_reply", Button: &choice{ID: e.Choice.ID, Title: e.Choice.Title}}
	}
	return body{Type: "interactive", Interactive: &i}, true
}

// fullText returns the text or caption of a message, followed by a line for its order and for each button. The format
// has no incoming buttons, and a link or a code often appears only in a button.
func (e *event) fullText() string {
	result := ptr.Val(e.Caption)
	if e.Text != nil {
		result = *e.Text
	}
	var lines []string
	if o := e.Order; o != nil { // Meta's order type needs the items, which the message doesn't list
		amount := strconv.FormatFloat(o.Amount, 'f', -1, 64)
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("Order %s: %d item(s), %s %s", o.ID, o.ItemCount, amount, o.Currency)))
	}
	for _, b := range e.Buttons {
		if detail := cmp.Or(b.URL, b.Phone, b.Code, b.Description); detail != "" {
			lines = append(lines, "- "+b.Title+": "+detail)
		} else if b.Title != "" {
			lines = append(lines, "- "+b.Title)
		}
	}
	if result != "" && lines != nil {
		result += "\n\n"
	}
	return result + strings.Join(lines, "\n")
}
