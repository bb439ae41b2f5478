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
func (c *Content) readContext(info *waE2E.ContextInfo, people People) {
	if info == nil {
		return
	}
	c.mention(info, people)
	c.Forwarded, c.ForwardingScore = info.GetIsForwarded(), info.GetForwardingScore()
	ad := info.GetExternalAdReply()
	referral := Referral{
		ClickID: ad.GetCtwaClid(), SourceID: ad.GetSourceID(), SourceType: ad.GetSourceType(), SourceURL: ad.GetSourceURL(),
		Title: ad.GetTitle(), Body: ad.GetBody(), ThumbnailURL: ad.GetThumbnailURL(),
	}
	if info.GetEntryPointConversionSource() == "ctwa_ad" { // other entry points, such as a search or a wa.me link, aren't ads
		referral.SourceType = cmp.Or(referral.SourceType, "ad")
	}
	if referral != (Referral{}) {
		c.Referral = new(referral)
	}
	if info.GetStanzaID() != "" || info.GetQuotedMessage() != nil {
		c.quote(info, people)
	}
}

// quote fills in the quoted message. It doesn't follow what that message quotes in turn.
func (c *Content) quote(info *waE2E.ContextInfo, people People) {
	var quoted Content
	m := Classify(info.GetQuotedMessage())
	quoted.readBody(m, 0)
	c.Product = cmp.Or(c.Product, quoted.Product) // a question about a product quotes it
	if info.GetStanzaID() == "" {
		return
	}
	if quoted.ViewOnce {
		quoted.Caption = nil
	}

	quoted.mention(contextOf(m.body), people)
	c.ReplyTo = &Reference{
		ID: info.GetStanzaID(), Sender: textOrNil(people.resolveText(info.GetParticipant())), Text: cmp.Or(quoted.Text, quoted.Caption),
		Status: isStatus(info.GetRemoteJID()),
	}
	if c.choice != nil {
		c.choice.MessageID = c.ReplyTo.ID
	}
}

func isStatus(chat string) bool { return chat != "" && chat == types.StatusBroadcastJID.String() }

// mentionInText matches a mention in a text.
var mentionInText = regexp.MustCompile(`@\d+`)

// mention fills in the mentions. Phones write a person's LID into the text. Where Mentions has the phone number
// instead, the text is changed to match.
func (c *Content) mention(info *waE2E.ContextInfo, people People) {
	renamed := make(map[string]string)
	for _, mentioned := range info.GetMentionedJID() {
		name := people.resolveText(mentioned)
		c.Mentions = append(c.Mentions, name)
		if old, resolved := userOf(mentioned), userOf(name); old != resolved {
			renamed["@"+old] = "@" + resolved
		}
	}
	if info.GetNonJIDMentions() > 0 {
		c.Mentions = append(c.Mentions, "all")
	}
	for _, text := range []*string{c.Text, c.Caption} {
		if text != nil && len(renamed) > 0 {
			*text = replaceMentions(*text, renamed)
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
