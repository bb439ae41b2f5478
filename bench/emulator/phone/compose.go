package phone

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// Message types that phones send, in addition to the media types in attach.go. An empty type means text.
const (
	typeText     = "text"
	typeLocation = "location"
	typeContact  = "contact"
	typePoll     = "poll"
	typeOrder    = "order"
	typeAlbum    = "album"
)

// compose builds the message and its stanza attributes from a request.
func (p *Phone) compose(msg *outgoing, w SendRequest) error {
	if w.Raw != nil || w.Files != nil || w.UnknownField != 0 {
		return p.composeRaw(msg, w)
	}
	info, err := p.contextOf(w)
	if err != nil {
		return err
	}
	info = p.withTimer(msg.to, info)
	msg.message = &waE2E.Message{}
	switch w.Type {
	case "", typeText:
		if msg.message, err = w.text(); err != nil {
			return err
		}
		if info != nil || w.LinkPreview != nil { // a plain conversation message can carry neither
			msg.message = &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
				Text: msg.message.Conversation, ContextInfo: info,
			}}
		}
	case typeLocation:
		if w.Latitude < -90 || w.Latitude > 90 || w.Longitude < -180 || w.Longitude > 180 {
			return fmt.Errorf("%w: no place is at %v, %v", server.ErrBadInput, w.Latitude, w.Longitude)
		}
		msg.message.LocationMessage = &waE2E.LocationMessage{
			DegreesLatitude: proto.Float64(w.Latitude), DegreesLongitude: proto.Float64(w.Longitude),
			Name: proto.String(w.Name), Address: proto.String(w.Address), ContextInfo: info,
		}
		msg.kind, msg.media = "media", "location"
	case typeContact:
		if err = msg.setContacts(w.Contacts, info); err != nil {
			return err
		}
	case typePoll:
		if err = msg.setPoll(w.Poll, info); err != nil {
			return err
		}
	case typeOrder:
		order, err := p.server.PlaceOrder(p.self.LID, msg.to, w.Order)
		if err != nil {
			return err
		}
		order.Message = new(cmp.Or(w.Text, w.Message))
		order.ContextInfo = info
		msg.message.OrderMessage = order
		msg.kind = "media"
		msg.media = "order"
	case typeAlbum:
		if msg.message.AlbumMessage, err = newAlbum(w.Items, info); err != nil {
			return err
		}
	default:
		if _, ok := fileTypes[w.Type]; !ok {
			return fmt.Errorf("%w: type %q: phones write text, location, contact, poll, album, order, %s", server.ErrBadInput, w.Type,
				strings.Join(slices.Sorted(maps.Keys(fileTypes)), ", "))
		}
		if err = p.attach(msg, w, info); err != nil {
			return err
		}
	}
	if w.LinkPreview != nil {
		if err = msg.addLinkPreview(w.LinkPreview); err != nil {
			return err
		}
	}
	// Later changes to the message may be encrypted with this secret.
	msg.message.MessageContextInfo = &waE2E.MessageContextInfo{MessageSecret: random(32)}
	return nil
}

// setContacts makes l a message with one or more contact cards.
func (msg *outgoing) setContacts(people []Contact, info *waE2E.ContextInfo) error {
	var cards []*waE2E.ContactMessage
	for _, c := range people {
		if c.VCard == "" && (c.Name == "" || c.Phone == "") {
			return fmt.Errorf("%w: a contact needs a name and a phone, or a vcard", server.ErrBadInput)
		}
		cards = append(cards, &waE2E.ContactMessage{DisplayName: proto.String(c.Name), Vcard: proto.String(c.card())})
	}
	switch len(cards) {
	case 0:
		return fmt.Errorf("%w: contacts is empty", server.ErrBadInput)
	case 1:
		cards[0].ContextInfo = info
		msg.message.ContactMessage = cards[0]
		msg.kind, msg.media = "media", "vcard"
	default:
		msg.message.ContactsArrayMessage = &waE2E.ContactsArrayMessage{
			DisplayName: proto.String(fmt.Sprintf("%d contacts", len(cards))), Contacts: cards, ContextInfo: info,
		}
		msg.kind, msg.media = "media", "contact_array"
	}
	return nil
}

func (c Contact) card() string {
	if c.VCard != "" {
		return c.VCard
	}
	digits := server.Digits(c.Phone)
	return strings.Join([]string{"BEGIN:VCARD", "VERSION:3.0", "N:;" + c.Name + ";;;", "FN:" + c.Name,
		"TEL;type=CELL;type=VOICE;waid=" + digits + ":+" + digits, "END:VCARD"}, "\n")
}

// setPoll makes l a poll. Like real phones, it uses the V3 message for single-choice polls.
func (msg *outgoing) setPoll(poll *Poll, info *waE2E.ContextInfo) error {
	if poll == nil || poll.Name == "" || len(poll.Options) < 2 || len(poll.Options) > 12 ||
		poll.Selectable < 0 || poll.Selectable > len(poll.Options) {
		return fmt.Errorf("%w: a poll needs a name, 2 to 12 options, and as many selectable at most", server.ErrBadInput)
	}
	creation := &waE2E.PollCreationMessage{
		Name: proto.String(poll.Name), SelectableOptionsCount: proto.Uint32(uint32(poll.Selectable)), ContextInfo: info,
	}
	for _, option := range poll.Options {
		creation.Options = append(creation.Options, &waE2E.PollCreationMessage_Option{OptionName: proto.String(option)})
	}
	if poll.Selectable == 1 {
		msg.message.PollCreationMessageV3 = creation
	} else {
		msg.message.PollCreationMessage = creation
	}
	msg.kind, msg.poll = "poll", "creation"
	return nil
}

// contextOf returns the mentions, the forwarding label and the quoted message of a request, or nil if it has none.
func (p *Phone) contextOf(w SendRequest) (*waE2E.ContextInfo, error) {
	forwarded := w.Forwarded || w.ForwardingScore > 0
	if w.ReplyTo == nil && len(w.Mentions) == 0 && !forwarded {
		return nil, nil
	}
	info := &waE2E.ContextInfo{}
	if forwarded {
		info.IsForwarded, info.ForwardingScore = &forwarded, &w.ForwardingScore
	}
	for _, mentioned := range w.Mentions {
		if mentioned == "all" {
			info.NonJIDMentions = proto.Uint32(1)
			continue
		}
		person, err := p.server.Find(mentioned)
		if err != nil {
			return nil, err
		}
		info.MentionedJID = append(info.MentionedJID, person.LID.String())
	}
	if w.ReplyTo == nil {
		return info, nil
	}
	quoted, known := p.find(w.ReplyTo.ID, w.ReplyTo.Sender)
	author := quoted.author
	if !known {
		if w.ReplyTo.Sender == "" {
			return nil, fmt.Errorf("%w: the phone knows no message %s: say whose it is (sender)", server.ErrNotFound, w.ReplyTo.ID)
		}
		person, err := p.server.Find(w.ReplyTo.Sender)
		if err != nil {
			return nil, err
		}
		author = person.LID
	}
	info.StanzaID, info.Participant = proto.String(w.ReplyTo.ID), proto.String(author.String())
	info.QuotedMessage = &waE2E.Message{Conversation: proto.String(cmp.Or(w.ReplyTo.Text, quoted.text))}
	return info, nil
}
