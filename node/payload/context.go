package payload

import (
	"cmp"
	"regexp"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
)

// Referral is the ad or post from which the sender opened the chat. Any sender can forge it, so the node fetches none of its URLs.
type Referral struct {
	ClickID      string `json:"ctwa_clid,omitempty"`
	SourceID     string `json:"source_id,omitempty"`
	SourceType   string `json:"source_type,omitempty"` // ad or post
	SourceURL    string `json:"source_url,omitempty"`
	Title        string `json:"title,omitempty"`
	Body         string `json:"body,omitempty"`
	ThumbnailURL string `json:"thumbnail_url,omitempty"`
}

// contextOf returns the ContextInfo of a message's body, or nil.
func contextOf(body any) *waE2E.ContextInfo {
	switch b := body.(type) { // these have none of their own, or may leave it to the message inside
	case *waE2E.HighlyStructuredMessage:
		body = b.GetHydratedHsm()
	case *waE2E.CommentMessage:
		body = Classify(b.GetMessage()).body
	case *waE2E.RequestPaymentMessage:
		body = Classify(b.GetNoteMessage()).body
	case *waE2E.SendPaymentMessage:
		body = Classify(b.GetNoteMessage()).body
	}
	switch b := body.(type) {
	case *waE2E.TemplateMessage:
		return cmp.Or(b.GetContextInfo(), b.GetInteractiveMessageTemplate().GetContextInfo())
	case interface{ GetContextInfo() *waE2E.ContextInfo }:
		return b.GetContextInfo()
	}
	return nil
}

// readContext fills in the mentions, the quoted message, and where the message came from.
func (c *Content) readContext(about *waE2E.ContextInfo, people People) {
	if about == nil {
		return
	}
	c.mention(about, people)
	c.Forwarded, c.ForwardingScore = about.GetIsForwarded(), about.GetForwardingScore()
	ad := about.GetExternalAdReply()
	referral := Referral{
		ClickID: ad.GetCtwaClid(), SourceID: ad.GetSourceID(), SourceType: ad.GetSourceType(), SourceURL: ad.GetSourceURL(),
		Title: ad.GetTitle(), Body: ad.GetBody(), ThumbnailURL: ad.GetThumbnailURL(),
	}
	if referral != (Referral{}) {
		c.Referral = new(referral)
	}
	if about.GetStanzaID() != "" || about.GetQuotedMessage() != nil {
		c.quote(about, people)
	}
}

// quote fills in the quoted message. It doesn't follow what that message quotes in turn.
func (c *Content) quote(about *waE2E.ContextInfo, people People) {
	var quoted Content
	m := Classify(about.GetQuotedMessage())
	quoted.readBody(m, 0)
	c.Product = cmp.Or(c.Product, quoted.Product) // a question about a product quotes it
	if about.GetStanzaID() == "" {
		return
	}
	quoted.mention(contextOf(m.body), people)
	c.ReplyTo = &Reference{
		ID: about.GetStanzaID(), Sender: textOrNil(people.written(about.GetParticipant())), Text: cmp.Or(quoted.Text, quoted.Caption),
		Status: isStatus(about.GetRemoteJID()),
	}
	if c.choice != nil {
		c.choice.MessageID = c.ReplyTo.ID
	}
}

func isStatus(chat string) bool { return chat != "" && chat == types.StatusBroadcastJID.String() }

// mentionInText matches a mention in a text.
var mentionInText = regexp.MustCompile(`@\d+`)

// mention fills in the mentions. Phones write a person's LID into the text. Where Mentions has the phone number, the text gets it too.
func (c *Content) mention(about *waE2E.ContextInfo, people People) {
	renamed := make(map[string]string)
	for _, mentioned := range about.GetMentionedJID() {
		name := people.written(mentioned)
		c.Mentions = append(c.Mentions, name)
		if was, now := userOf(mentioned), userOf(name); was != now {
			renamed["@"+was] = "@" + now
		}
	}
	if about.GetNonJIDMentions() > 0 {
		c.Mentions = append(c.Mentions, "all")
	}
	for _, words := range []*string{c.Text, c.Caption} {
		if words != nil && len(renamed) > 0 {
			*words = mentionInText.ReplaceAllStringFunc(*words, func(was string) string { return cmp.Or(renamed[was], was) })
		}
	}
}

// userOf returns the part of a JID before its device and server.
func userOf(jid string) string {
	if end := strings.IndexAny(jid, ":@"); end >= 0 {
		return jid[:end]
	}
	return jid
}
