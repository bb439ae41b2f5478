package send

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// Native reply buttons are a form that WhatsApp's own linked devices never send, so the server may reject it at any time. The text keeps
// its numbered options, and is then sent without the buttons.

// buttonRejections are the codes with which WhatsApp rejects a message because of its buttons.
var buttonRejections = []int{405, 473, 479}

// withButtons returns a text with one reply button for each option.
func withButtons(text string, options []account.Option, info *waE2E.ContextInfo) *waE2E.Message {
	flow := new(waE2E.InteractiveMessage_NativeFlowMessage)
	for _, o := range options {
		params, _ := json.Marshal(map[string]string{"display_text": o.Title, "id": o.ID}) // strings always marshal
		flow.Buttons = append(flow.Buttons, &waE2E.InteractiveMessage_NativeFlowMessage_NativeFlowButton{
			Name: new("quick_reply"), ButtonParamsJSON: new(string(params)),
		})
	}
	return &waE2E.Message{InteractiveMessage: &waE2E.InteractiveMessage{
		Body:               &waE2E.InteractiveMessage_Body{Text: &text},
		InteractiveMessage: &waE2E.InteractiveMessage_NativeFlowMessage_{NativeFlowMessage: flow},
		ContextInfo:        info,
	}}
}

// buttonsRejected reports whether err means that m has buttons and WhatsApp doesn't accept them.
func buttonsRejected(m *waE2E.Message, err error) bool {
	return m.InteractiveMessage != nil && slices.Contains(buttonRejections, conn.MessageErrorCode(err))
}

// withoutButtons returns the text of a message that withButtons has made.
func withoutButtons(m *waE2E.Message) *waE2E.Message {
	return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
		Text: m.InteractiveMessage.Body.Text, ContextInfo: m.InteractiveMessage.ContextInfo,
	}}
}

// buttonNodes returns the stanza nodes without which phones hide a message with buttons.
func buttonNodes(to types.JID) (nodes []waBinary.Node) {
	if to.Server != types.GroupServer {
		nodes = append(nodes, waBinary.Node{Tag: "bot", Attrs: waBinary.Attrs{"biz_bot": "1"}})
	}
	return append(nodes, waBinary.Node{
		Tag:   "biz",
		Attrs: waBinary.Attrs{"actual_actors": "2", "host_storage": "2", "privacy_mode_ts": strconv.FormatInt(time.Now().Unix(), 10)},
		Content: []waBinary.Node{
			{Tag: "interactive", Attrs: waBinary.Attrs{"type": "native_flow", "v": "1"}, Content: []waBinary.Node{
				{Tag: "native_flow", Attrs: waBinary.Attrs{"v": "9", "name": "mixed"}},
			}},
			{Tag: "quality_control", Attrs: waBinary.Attrs{"source_type": "third_party"}},
		},
	})
}
