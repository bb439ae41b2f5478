package payload

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/lib/contactcard"
)

// Content is the content of a message.
type Content struct {
	// Type is text, image, video, audio, voice, document, sticker, location, contact, poll or unknown, else WhatsApp's name for it.
	Type     string     `json:"type,omitempty"`
	Text     *string    `json:"text"` // null if the message has a file; its text is then in Caption
	Caption  *string    `json:"caption"`
	ReplyTo  *Reference `json:"reply_to"`
	Mentions []string   `json:"mentions"` // "all": every member of the group
	Media    *Media     `json:"media"`
	Location *Location  `json:"location,omitempty"`
	Contacts []Contact  `json:"contacts,omitempty"`
	Poll     *Poll      `json:"poll,omitempty"`
	Buttons  []Button   `json:"buttons,omitempty"`
	Form     *Form      `json:"form,omitempty"`
	Order    *Order     `json:"order,omitempty"`
	Product  *Product   `json:"product,omitempty"` // the product that the message shows or asks about
	Payment  *Price     `json:"payment,omitempty"`
	Event    *Meeting   `json:"event,omitempty"`
	Invite   *Invite    `json:"invite,omitempty"`

	LinkPreview     *LinkPreview `json:"link_preview,omitempty"`
	Album           string       `json:"album,omitempty"` // the ID that the items of one album share
	ViewOnce        bool         `json:"view_once,omitempty"`
	Forwarded       bool         `json:"forwarded,omitempty"`
	ForwardingScore uint32       `json:"forwarding_score,omitempty"`
	Referral        *Referral    `json:"referral,omitempty"`

	file   *waE2E.Message       // holds only the file of Media
	choice *account.Choice      // the button or list row that the sender tapped
	parent *waCommon.MessageKey // the message that a comment or an answer is about
}

// Reference identifies a message that another one refers to.
type Reference struct {
	ID     string  `json:"id"`
	Sender *string `json:"sender"`
	Text   *string `json:"text"`             // null: the reference doesn't quote it
	Status bool    `json:"status,omitempty"` // it is a status, not a message of the chat
}

// LinkPreview is the preview of a link in a text. The sender wrote it, so it may not match the page.
type LinkPreview struct {
	URL         string `json:"url"` // as it appears in the text
	Title       string `json:"title,omitempty"`
	Description string `json:"description,omitempty"`
}

// Location is a place on the map.
type Location struct {
	Latitude  float64 `json:"latitude"`
	Longitude float64 `json:"longitude"`
	Name      *string `json:"name"`
	Address   *string `json:"address"`
}

// Contact is a contact card.
type Contact struct {
	Name  string  `json:"name"`
	Phone *string `json:"phone"` // digits
	VCard string  `json:"vcard"`
}

// Poll is a question with options.
type Poll struct {
	Name       string   `json:"name"`
	Options    []string `json:"options"`
	Selectable uint32   `json:"selectable"` // maximum number of options that one person may choose; 0: unlimited
}

// File returns a message that holds only the file that Media describes, or nil.
func (c *Content) File() *waE2E.Message { return c.file }

// read fills in the content of a message. Type stays "" if phones don't show it as a message.
func (c *Content) read(m *waE2E.Message, people People) { c.fill(Classify(m), people) }

// fill is like read, but takes a message that is already classified.
func (c *Content) fill(m Classified, people People) {
	c.readBody(m, 0)
	c.Album = m.album()
	c.readContext(contextOf(m.body), people)
}

// readBody fills in the type, the text, the file and the details of a message. depth is its nesting level.
func (c *Content) readBody(m Classified, depth int) {
	if m.typ == "" || depth > maxDepth {
		return
	}
	typ := m.typ
	switch b := m.body.(type) {
	case nil:
		c.Text = textOrNil(m.Message.GetConversation())
	case *waE2E.ExtendedTextMessage:
		c.Text, c.LinkPreview = textOrNil(b.GetText()), linkPreviewOf(b)
	case *waE2E.ImageMessage:
		c.attach(b)
		c.Caption = textOrNil(b.GetCaption())
	case *waE2E.VideoMessage:
		c.attach(b)
		c.Caption = textOrNil(b.GetCaption())
		if b == m.Message.PtvMessage {
			c.Media.VideoNote, c.file = true, &waE2E.Message{PtvMessage: b}
		}
	case *waE2E.AudioMessage:
		c.attach(b)
		typ = c.Media.Type
	case *waE2E.DocumentMessage:
		c.attach(b)
		c.Caption = textOrNil(b.GetCaption())
	case *waE2E.StickerMessage:
		c.attach(b)
	case *waE2E.LocationMessage:
		c.Location, c.Caption = locationOf(b), textOrNil(b.GetComment())
	case *waE2E.LiveLocationMessage:
		c.Location, c.Caption = newLocation(b.GetDegreesLatitude(), b.GetDegreesLongitude(), "", ""), textOrNil(b.GetCaption())
	case *waE2E.ContactMessage:
		c.Contacts = []Contact{contactOf(b)}
	case *waE2E.ContactsArrayMessage:
		parts := 0
		for _, one := range b.GetContacts() {
			c.Contacts = append(c.Contacts, contactOf(one))
			if parts += contactcard.Parts(one.GetVcard()); parts > contactcard.MaxParts {
				break
			}
		}
	case *waE2E.PollCreationMessage:
		c.Poll = &Poll{Name: b.GetName(), Selectable: b.GetSelectableOptionsCount(), Options: []string{}}
		for _, option := range b.GetOptions() {
			c.Poll.Options = append(c.Poll.Options, option.GetOptionName())
		}
	default: // each of these ignores the types of the others
		c.readBusiness(b)
		c.readReply(b)
		c.readCommerce(b, depth)
		c.readSocial(b, depth)
	}
	c.Type = typ
	if depth == 0 && c.Media != nil && c.Media.Type == typ {
		// Only a file that is the whole message can be view-once. Businesses put ordinary interactive messages into that wrapper too.
		c.ViewOnce = m.viewOnce || c.Media.ViewOnce
		c.Media.Type, c.Media.ViewOnce = "", c.ViewOnce
	}
}

// setText joins the non-empty parts into paragraphs. They become the caption if the message has a file, and the text
// otherwise.
func (c *Content) setText(parts ...string) {
	text := textOrNil(strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "\n\n"))
	if c.Media != nil {
		c.Caption = text
	} else {
		c.Text = text
	}
}

// linkPreviewOf returns the preview in a text, or nil. Phones also name a link for which they have no preview.
func linkPreviewOf(m *waE2E.ExtendedTextMessage) *LinkPreview {
	if m.GetMatchedText() == "" || m.GetTitle() == "" && m.GetDescription() == "" {
		return nil
	}
	return &LinkPreview{URL: m.GetMatchedText(), Title: m.GetTitle(), Description: m.GetDescription()}
}

// locationOf returns the location of a message, or nil if there is none.
func locationOf(m *waE2E.LocationMessage) *Location {
	if m == nil {
		return nil
	}
	return newLocation(m.GetDegreesLatitude(), m.GetDegreesLongitude(), m.GetName(), m.GetAddress())
}

// newLocation returns a location, or nil if a coordinate isn't a finite number, which JSON can't express.
func newLocation(latitude, longitude float64, name, address string) *Location {
	for _, degrees := range []float64{latitude, longitude} {
		if math.IsNaN(degrees) || math.IsInf(degrees, 0) {
			return nil
		}
	}
	return &Location{Latitude: latitude, Longitude: longitude, Name: textOrNil(name), Address: textOrNil(address)}
}

func contactOf(m *waE2E.ContactMessage) Contact {
	card := contactcard.First(m.GetVcard())
	c := Contact{Name: cmp.Or(m.GetDisplayName(), card.Name), VCard: m.GetVcard()}
	if i := slices.IndexFunc(card.Phones, func(p contactcard.Phone) bool { return p.WAID != "" }); i >= 0 {
		c.Phone = &card.Phones[i].WAID
	} else if len(card.Phones) > 0 {
		c.Phone = textOrNil(card.Phones[0].Digits())
	}
	return c
}
