package payload

import (
	"cmp"
	"encoding/json"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
)

// Form is a form that the sender has filled in.
type Form struct {
	Name     string `json:"name"`          // WhatsApp's name for the kind of form
	Response string `json:"response_json"` // as the sender wrote it, so it may not be valid JSON
}

// readReply reads a tap on a button or a list row, or a filled-in form.
func (c *Content) readReply(body any) {
	switch b := body.(type) {
	case *waE2E.ButtonsResponseMessage:
		c.choose(account.ButtonChoices, account.Option{ID: b.GetSelectedButtonID(), Title: b.GetSelectedDisplayText()})
	case *waE2E.TemplateButtonReplyMessage:
		c.choose(account.ButtonChoices, account.Option{ID: b.GetSelectedID(), Title: b.GetSelectedDisplayText()})
	case *waE2E.ListResponseMessage:
		c.choose(account.ListChoices, account.Option{
			ID: b.GetSingleSelectReply().GetSelectedRowID(), Title: b.GetTitle(), Description: b.GetDescription(),
		})
	case *waE2E.InteractiveResponseMessage:
		c.readFlowResponse(b.GetBody().GetText(), b.GetNativeFlowResponseMessage())
	}
}

// choose records the option that the sender tapped. Without an ID it is only a text.
func (c *Content) choose(kind string, option account.Option) {
	c.Text = textOrNil(option.Title)
	if option.ID != "" {
		c.choice = &account.Choice{Kind: kind, Option: option}
	}
}

func (c *Content) readFlowResponse(text string, flow *waE2E.InteractiveResponseMessage_NativeFlowResponseMessage) {
	var params struct {
		ID          string `json:"id"`
		Text        string `json:"display_text"`
		Description string `json:"description"`
	}
	_ = json.Unmarshal([]byte(flow.GetParamsJSON()), &params) // untrusted input: use whichever fields parse
	option := account.Option{ID: params.ID, Title: cmp.Or(text, params.Text), Description: params.Description}
	switch name := flow.GetName(); {
	case flow == nil:
		c.Text = textOrNil(text)
	case params.ID == "", name == "galaxy_message", name == "flow", name == "address_message": // a form may have a field named id
		c.Text, c.Form = textOrNil(text), &Form{Name: name, Response: flow.GetParamsJSON()}
	case name == "single_select", name == "menu_options":
		c.choose(account.ListChoices, option)
	default:
		c.choose(account.ButtonChoices, option)
	}
}

// Answers returns what a text, or a tap on a button or list row, says: its text, and the title of the option that it chose. It returns nil
// for any other message.
func (m *Message) Answers() (texts []string) {
	switch m.Type {
	case "text", kinds["buttonsResponseMessage"].typ, kinds["listResponseMessage"].typ, kinds["templateButtonReplyMessage"].typ,
		kinds["interactiveResponseMessage"].typ:
	default:
		return nil
	}
	if m.Text != nil {
		texts = append(texts, *m.Text)
	}
	if m.Choice != nil {
		texts = append(texts, m.Choice.Title)
	}
	return texts
}
