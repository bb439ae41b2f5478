package phone

import (
	"encoding/json"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/bench/emulator/server"
)

// Button is a reply button.
type Button struct {
	ID   string `json:"id"`
	Text string `json:"text"`
}

// typeButtons is the type of an interactive message with native buttons.
const typeButtons = "buttons"

// quickReply is the name of the native flow of a reply button.
const quickReply = "quick_reply"

// Tap taps a reply button of a message that the phone displays. It returns the ID of the response.
func (ps *Phones) Tap(number string, w SendRequest) (string, error) {
	p, msg, _, err := ps.newChange(number, w)
	if err != nil {
		return "", err
	}
	buttons := p.buttonsOf(msg.target)
	i := slices.IndexFunc(buttons, func(b Button) bool { return b.ID == w.Button })
	if i < 0 {
		return "", fmt.Errorf("%w: message %s has no button with the ID %q", server.ErrBadInput, w.ID, w.Button)
	}
	info, err := p.contextOf(SendRequest{ReplyTo: &ReplyTo{ID: w.ID, Sender: w.Sender}})
	if err != nil {
		return "", err
	}
	info = p.withTimer(msg.to, info)
	msg.message = &waE2E.Message{MessageContextInfo: &waE2E.MessageContextInfo{MessageSecret: random(secretSize)}}
	if w.Template {
		msg.message.TemplateButtonReplyMessage = &waE2E.TemplateButtonReplyMessage{
			SelectedID: &buttons[i].ID, SelectedDisplayText: &buttons[i].Text, SelectedIndex: new(uint32(i)), ContextInfo: info,
		}
	} else {
		msg.kind, msg.media = "media", "native_flow_response"
		msg.message.InteractiveResponseMessage = buttons[i].flowResponse(info)
	}
	return msg.id, p.send(msg)
}

func (p *Phone) buttonsOf(key messageKey) []Button {
	p.mu.Lock()
	defer p.mu.Unlock()
	if shown := p.shown[key]; shown != nil {
		return shown.Buttons
	}
	return nil
}

// buttonParams is the JSON of a reply button and of its response.
type buttonParams struct {
	ID   string `json:"id"`
	Text string `json:"display_text"`
}

func (b Button) flowResponse(info *waE2E.ContextInfo) *waE2E.InteractiveResponseMessage {
	params, _ := json.Marshal(buttonParams(b)) // strings can always be encoded
	return &waE2E.InteractiveResponseMessage{
		Body: &waE2E.InteractiveResponseMessage_Body{Text: &b.Text}, ContextInfo: info,
		InteractiveResponseMessage: &waE2E.InteractiveResponseMessage_NativeFlowResponseMessage_{
			NativeFlowResponseMessage: &waE2E.InteractiveResponseMessage_NativeFlowResponseMessage{
				Name: new(quickReply), ParamsJSON: new(string(params)), Version: new(int32(1)),
			},
		},
	}
}

// readButtons fills in the text and the reply buttons of an interactive message.
func (c *Content) readButtons(m *waE2E.InteractiveMessage) {
	c.Type, c.Text, c.Footer = typeButtons, m.GetBody().GetText(), m.GetFooter().GetText()
	for _, button := range m.GetNativeFlowMessage().GetButtons() {
		if button.GetName() != quickReply {
			continue // a link or a form, which sends no reply
		}
		var params buttonParams
		switch err := json.Unmarshal([]byte(button.GetButtonParamsJSON()), &params); {
		case err != nil || params.ID == "" || params.Text == "":
			c.addProblem("a reply button whose JSON lacks id or display_text")
		case slices.ContainsFunc(c.Buttons, func(b Button) bool { return b.ID == params.ID }):
			c.addProblem("reply buttons with equal IDs")
		default:
			c.Buttons = append(c.Buttons, Button(params))
		}
	}
}
