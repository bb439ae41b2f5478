package send

import (
	"cmp"
	"context"
	"fmt"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/lib/contactcard"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
	"session-manager/node/session/internal/addr"
)

// buildCards builds a message of contact cards. The corrections happen here, after the request was hashed.
func (b *builder) buildCards(
	ctx context.Context, client *whatsmeow.Client, to types.JID, entries []account.Card, info *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	var cards []contactcard.Card
	for _, c := range entries {
		parsed, err := readCards(c)
		if err != nil {
			return nil, fmt.Errorf("%w: contacts: %w", account.ErrInvalidMessage, err)
		}
		cards = append(cards, parsed...)
	}
	if len(cards) > account.MaxCards {
		return nil, fmt.Errorf("%w: contacts: there are %d cards, and the limit is %d", account.ErrInvalidMessage, len(cards), account.MaxCards)
	}
	if err := b.setWAIDs(ctx, client, to, cards); err != nil {
		return nil, err
	}
	list := make([]*waE2E.ContactMessage, len(cards))
	for i := range cards {
		list[i] = &waE2E.ContactMessage{DisplayName: &cards[i].Name, Vcard: proto.String(cards[i].String())}
	}
	if len(list) == 1 {
		list[0].ContextInfo = info
		return &waE2E.Message{ContactMessage: list[0]}, nil
	}
	return &waE2E.Message{ContactsArrayMessage: &waE2E.ContactsArrayMessage{
		DisplayName: proto.String(fmt.Sprintf("%d contacts", len(list))), Contacts: list, ContextInfo: info,
	}}, nil
}

// readCards returns the cards of one entry of a request, each with the name that phones show for it. A vCard file may hold several.
func readCards(c account.Card) ([]contactcard.Card, error) {
	if c.VCard == "" {
		phone, err := addr.ParseRecipient(c.Phone)
		if err != nil || phone.Server != types.DefaultUserServer {
			return nil, fmt.Errorf("%q is not a phone number with a country code", c.Phone)
		}
		name, organization := contactcard.Escape(c.Name), ""
		if c.Organization != "" {
			organization = "ORG:" + contactcard.Escape(c.Organization) + "\n"
		}
		c.VCard = "BEGIN:VCARD\nVERSION:3.0\nN:;" + name + ";;;\nFN:" + name + "\n" + organization +
			"TEL;type=CELL;type=VOICE:+" + phone.User + "\nEND:VCARD"
	}
	cards := contactcard.Parse(c.VCard)
	if len(cards) == 0 {
		return nil, fmt.Errorf("the first line of a vcard must be BEGIN:VCARD, followed by a line break")
	}
	if len(cards) == 1 && !c.NameFromCard {
		cards[0].Name = cmp.Or(c.Name, cards[0].Name)
	}
	for i := range cards {
		if cards[i].Name == "" && len(cards[i].Phones) > 0 {
			cards[i].Name = cards[i].Phones[0].Number
		}
		if cards[i].Name == "" {
			return nil, fmt.Errorf("card %d of a vcard has neither a name nor a phone number", i+1)
		}
	}
	return cards, nil
}

// setWAIDs gives each full number its waid, in the form that the account knows. Phones offer to message a number that has one, and
// otherwise to invite its owner.
func (b *builder) setWAIDs(ctx context.Context, client *whatsmeow.Client, to types.JID, cards []contactcard.Card) error {
	var numbers []types.JID
	for _, c := range cards {
		for _, p := range c.Phones {
			number, _ := cardNumber(p)
			numbers = append(numbers, number)
		}
	}
	known, err := b.recipients.KnownForms(ctx, client, to, numbers)
	if err != nil {
		return err
	}
	for i := range cards {
		for j, p := range cards[i].Phones {
			number, isFull := cardNumber(p)
			if form, ok := known[number]; ok {
				cards[i].SetWAID(j, form.User)
			} else if isFull {
				cards[i].SetWAID(j, number.User)
			} else { // a national number, read with a country code, would open a chat with a stranger
				cards[i].SetWAID(j, "")
			}
		}
	}
	return nil
}

// longNumber is the minimum length of a number that is too long to be a national one.
const longNumber = 12

// cardNumber returns the JID for a phone number on a card, and whether the number is known to include a country code.
func cardNumber(p contactcard.Phone) (number types.JID, isFull bool) {
	if p.WAID != "" && p.WAID != p.Digits() { // the card's author has named the account
		return types.NewJID(p.WAID, types.DefaultUserServer), true
	}
	number, err := addr.ParseRecipient(p.Number)
	if err != nil || number.Server != types.DefaultUserServer {
		if number, err = addr.ParseRecipient(p.WAID); err != nil {
			return types.JID{}, false
		}
	}
	if phonenumber.HasPlus(p.Number) {
		return number, true
	}
	if p.WAID == "" {
		return number, false
	}
	// Programs copy the digits of any number into waid, and so does the Cloud API route, whose cards are part of the request's hash.
	return number, len(number.User) >= longNumber || numberplan.IsValid(number.User)
}
