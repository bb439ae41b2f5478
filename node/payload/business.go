package payload

import (
	"cmp"
	"encoding/json"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// Button is a button of a message, or a row of its list.
type Button struct {
	Type        string `json:"type"` // reply, url, call or copy, else WhatsApp's name for it
	Title       string `json:"title"`
	ID          string `json:"id,omitempty"`
	Description string `json:"description,omitempty"`
	Section     string `json:"section,omitempty"` // the title of the list's section or the carousel's card
	URL         string `json:"url,omitempty"`
	Phone       string `json:"phone,omitempty"`
	Code        string `json:"code,omitempty"` // the text that a copy button copies, or a Pix key or code
}

// readBusiness reads templates, buttons, lists and interactive messages.
func (c *Content) readBusiness(body any) {
	switch b := body.(type) {
	case *waE2E.TemplateMessage:
		c.readTemplate(b)
	case *waE2E.HighlyStructuredMessage:
		c.readTemplate(b.GetHydratedHsm())
	case *waE2E.InteractiveMessage:
		c.readInteractive(b)
	case *waE2E.ButtonsMessage:
		caption := c.readHeader(b)
		c.setText(b.GetText(), cmp.Or(b.GetContentText(), caption), b.GetFooterText())
		for _, button := range b.GetButtons() {
			flow := button.GetNativeFlowInfo()
			c.addFlowButton(cmp.Or(flow.GetName(), "quick_reply"), flow.GetParamsJSON(),
				Button{ID: button.GetButtonID(), Title: button.GetButtonText().GetDisplayText()})
		}
	case *waE2E.ListMessage:
		c.setText(b.GetTitle(), b.GetDescription(), b.GetFooterText())
		for _, section := range b.GetSections() {
			for _, row := range section.GetRows() {
				c.addButton(Button{
					Type: "reply", ID: row.GetRowID(), Title: row.GetTitle(), Description: row.GetDescription(),
					Section: sectionTitle(section.GetTitle()),
				})
			}
		}
	}
}

// maxButtons limits the buttons and rows of a message, because a row of two bytes can take hundreds in the event.
const maxButtons = 1000

func (c *Content) addButton(b Button) {
	if len(c.Buttons) < maxButtons {
		c.Buttons = append(c.Buttons, b)
	}
}

// maxSectionTitle is the length in bytes at which the title of a section is truncated. Every row repeats the title, so
// a long one over many rows would turn a small message into a huge event. WhatsApp allows businesses 24 characters.
const maxSectionTitle = 100

func sectionTitle(title string) string {
	return strings.ToValidUTF8(title[:min(len(title), maxSectionTitle)], "")
}

// header is the top of a business message, which may be a file or a location.
type header interface {
	GetDocumentMessage() *waE2E.DocumentMessage
	GetImageMessage() *waE2E.ImageMessage
	GetVideoMessage() *waE2E.VideoMessage
	GetLocationMessage() *waE2E.LocationMessage
}

// readHeader reads the file or location of a header, and returns the file's own caption. A message keeps only its first
// file.
func (c *Content) readHeader(h header) (caption string) {
	c.Location = cmp.Or(c.Location, locationOf(h.GetLocationMessage()))
	switch {
	case c.Media != nil:
	case h.GetDocumentMessage() != nil:
		c.attach(h.GetDocumentMessage())
	case h.GetImageMessage() != nil:
		c.attach(h.GetImageMessage())
	case h.GetVideoMessage() != nil:
		c.attach(h.GetVideoMessage())
	}
	return cmp.Or(h.GetDocumentMessage().GetCaption(), h.GetImageMessage().GetCaption(), h.GetVideoMessage().GetCaption())
}

func (c *Content) readTemplate(m *waE2E.TemplateMessage) {
	t := cmp.Or(m.GetHydratedTemplate(), m.GetHydratedFourRowTemplate())
	if interactive := m.GetInteractiveMessageTemplate(); interactive != nil && t.GetHydratedContentText() == "" {
		c.readInteractive(interactive)
		return
	}
	caption := cmp.Or(c.readHeader(t), c.readHeader(m.GetFourRowTemplate()))
	c.setText(t.GetHydratedTitleText(), cmp.Or(t.GetHydratedContentText(), caption), t.GetHydratedFooterText())
	for _, button := range t.GetHydratedButtons() {
		switch reply, link, call := button.GetQuickReplyButton(), button.GetUrlButton(), button.GetCallButton(); {
		case reply != nil:
			c.addButton(Button{Type: "reply", Title: reply.GetDisplayText(), ID: reply.GetID()})
		case link != nil:
			c.addButton(Button{Type: "url", Title: link.GetDisplayText(), URL: link.GetURL()})
		case call != nil:
			c.addButton(Button{Type: "call", Title: call.GetDisplayText(), Phone: call.GetPhoneNumber()})
		}
	}
}

// readInteractive reads an interactive message, followed by the cards of its carousel. Phones show no cards within cards.
func (c *Content) readInteractive(m *waE2E.InteractiveMessage) {
	parts := c.readCard(m, "")
	for _, card := range m.GetCarouselMessage().GetCards() {
		parts = append(parts, c.readCard(card, sectionTitle(card.GetHeader().GetTitle()))...)
	}
	c.setText(parts...)
}

// readCard reads the file and the buttons of an interactive message or a card, and returns its text parts.
func (c *Content) readCard(m *waE2E.InteractiveMessage, section string) (parts []string) {
	top := m.GetHeader()
	caption := c.readHeader(top)
	if product := top.GetProductMessage(); product != nil && c.Product == nil {
		c.readProduct(product)
	}
	if audio := m.GetFooter().GetAudioMessage(); audio != nil && c.Media == nil {
		c.attach(audio)
	}
	for _, button := range m.GetNativeFlowMessage().GetButtons() {
		c.addFlowButton(button.GetName(), button.GetButtonParamsJSON(), Button{Section: section})
	}
	body := cmp.Or(m.GetBody().GetText(), caption, m.GetBloksWidget().GetFallback())
	return []string{top.GetTitle(), top.GetSubtitle(), body, m.GetFooter().GetText()}
}

// flowButtonTypes translates WhatsApp's names of native flow buttons.
var flowButtonTypes = map[string]string{"quick_reply": "reply", "cta_url": "url", "cta_call": "call", "cta_copy": "copy"}

// addFlowButton completes b from the JSON of a native flow button and adds it. If the button opens a list, it adds the rows instead.
func (c *Content) addFlowButton(name, paramsJSON string, b Button) {
	var params struct {
		ID       string `json:"id"`
		Text     string `json:"display_text"`
		FormText string `json:"flow_cta"`
		URL      string `json:"url"`
		Phone    string `json:"phone_number"`
		Code     string `json:"copy_code"`
		Sections []struct {
			Title string `json:"title"`
			Rows  []struct {
				ID          string `json:"id"`
				Title       string `json:"title"`
				Description string `json:"description"`
			} `json:"rows"`
		} `json:"sections"`
	}
	_ = json.Unmarshal([]byte(paramsJSON), &params) // untrusted input: use whichever fields parse
	for _, section := range params.Sections {
		for _, row := range section.Rows {
			c.addButton(Button{
				Type: "reply", ID: row.ID, Title: row.Title, Description: row.Description, Section: sectionTitle(section.Title),
			})
		}
	}
	if len(params.Sections) == 0 {
		b.Type, b.Title, b.ID = cmp.Or(flowButtonTypes[name], name), cmp.Or(params.Text, params.FormText, b.Title), cmp.Or(params.ID, b.ID)
		b.URL, b.Phone, b.Code = params.URL, params.Phone, params.Code
		if name == "payment_info" || name == "review_and_pay" {
			c.readPaymentButton(paramsJSON, &b)
		}
		c.addButton(b)
	}
}
