package payload

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
)

// Display is a message as a phone shows it now. Its Text is what bots, assistants and agents read: the sender's words, and lines in
// brackets for everything else.
type Display struct {
	Message // with the text of its latest edit
	Edited  bool
	Deleted bool
	Tally   map[string]int // a poll's votes, by option
	Quoted  *Display       // the stored message that ReplyTo names; nil if its chat has none

	UnreadableEdit bool                           // the content may be outdated
	Mentioned      map[string]account.NamedPerson // what is known about the people in Mentions, by JID

	// A reader that shows the file or the quote in its own way needs no line for it.
	OmitFile  bool
	OmitQuote bool
}

// typeLabels names each type of message. The label is empty where the text says everything.
var typeLabels = map[string]string{
	TypeUnknown: onlyOnPhone,

	typeMissedCall: "Missed voice call", typeMissedVideoCall: "Missed video call",

	"text": "", "template": "", "highlyStructured": "", "interactive": "", "buttons": "", "list": "", "richResponse": "",
	"buttonsResponse": "", "listResponse": "", "templateButtonReply": "", "interactiveResponse": "",

	"image": "Photo", "video": "Video", "audio": "Audio", "voice": "Voice note", "document": "Document", "sticker": "Sticker",
	"location": "Location", "contact": "Contact", "poll": "Poll",

	"order": "Cart", "product": "Product", "invoice": "Invoice",
	"requestPayment": "Payment request", "sendPayment": "Payment notice, unverified", "paymentReminder": "Payment reminder",
	"splitPayment": "Split payment", "paymentInvite": "Invitation to use payments",

	"event": "Event", "eventInvite": "Event", "scheduledCallCreation": "Scheduled call", "callLogMesssage": "Call", "bcall": "Call",
	"groupInvite": "Group invitation", "newsletterAdminInvite": "Invitation to manage a channel",
	"newsletterFollowerInviteMessageV2": "Channel invitation",

	"comment": "Comment", "encComment": "Comment", "questionResponse": "Answer", "statusQuestionAnswer": "Answer",
	"statusQuoted": "Quoted status", "pollResultSnapshot": "Poll results", "pollResultSnapshotMessageV3": "Poll results",
	"stickerPack": "Sticker pack", "music": "Song", "requestPhoneNumber": "Request for the phone number",
	"placeholder": onlyOnPhone, "conditionalReveal": onlyOnPhone,
}

const (
	onlyOnPhone = "Message that only the phone can show"
	// unverified marks what a sender has copied from elsewhere, and may have forged.
	unverified = ", as quoted by the sender"
	// maxDetail limits each detail in a label, in characters. A short message can quote a long one.
	maxDetail = 500
)

// Text returns the message's display_text. It is empty only with OmitFile.
func (d *Display) Text() string {
	switch {
	case d.Deleted:
		return label("Deleted message")
	case d.Type == "" && d.Reason != "":
		return label("Message that can't be decrypted")
	case d.ViewOnce:
		return label("View-once message, which only the phone can show")
	}

	content := slices.Concat(d.contentLines(), []string{d.nameMentions(d.words())}, d.optionLines())
	if join("", content) == "" && d.Media == nil {
		content = []string{label(onlyOnPhone)}
	}
	return join("\n", append(d.contextLines(), content...))
}

// WithDisplayText returns a copy of a message's JSON, extended by display_text.
func WithDisplayText(message []byte, text string) []byte {
	return slices.Concat(message[:len(message)-1], []byte(`,"display_text":`), encode(text), []byte("}"))
}

// Quote returns the line that says what the message replies to, or "".
func (d *Display) Quote() string {
	switch {
	case d.ReplyTo == nil, d.isAboutProduct():
		return ""
	case d.Quoted == nil && d.ReplyTo.Status:
		return unverifiedQuote("Reply to a status", d.ReplyTo)
	case d.Quoted == nil:
		return unverifiedQuote("Reply to a message", d.ReplyTo)
	}

	quoted := *d.Quoted
	quoted.OmitQuote = true
	if quoted.FromMe == d.FromMe && (!d.Group || quoted.SameAuthor(&d.Message)) {
		return label("Reply to own message", quoted.Text())
	}
	return label("Reply to", quoted.Text())
}

// isAboutProduct reports whether the message quotes a product from a catalog, instead of a stored message.
func (d *Display) isAboutProduct() bool {
	return d.Product != nil && d.Type != "product" && d.Quoted == nil
}

func unverifiedQuote(name string, r *Reference) string {
	if r.Text != nil {
		name += unverified
	}
	return label(name, ptr.Val(r.Text))
}

// contextLines describe where the message comes from, and what it refers to.
func (d *Display) contextLines() (lines []string) {
	if d.Forwarded {
		lines = append(lines, label("Forwarded"))
	}
	if r := d.Referral; r != nil {
		lines = append(lines, label("From an ad or a post", r.Title, r.Body, r.SourceURL))
	}

	if d.isAboutProduct() {
		lines = append(lines, label("About a product"+unverified, d.Product.details()...))
	}
	if !d.OmitQuote {
		lines = append(lines, d.Quote())
	}

	if d.UnreadableEdit {
		lines = append(lines, label("Earlier version", "only the phone can show the latest edit"))
	} else if d.Edited {
		lines = append(lines, label("Edited"))
	}
	return lines
}

// contentLines describe what the message has besides words. A business's message can combine several such parts.
func (d *Display) contentLines() (lines []string) {
	name := typeLabels[d.Type]
	switch {
	case d.Order != nil:
		lines = append(lines, label(name, count(int(d.Order.ItemCount), "item"), d.Order.Price.text()))
	case d.Product != nil && d.Type == "product":
		lines = append(lines, label(name, d.Product.details()...))
	case d.Payment != nil:
		lines = append(lines, label(cmp.Or(name, typeLabels["requestPayment"]), d.Payment.text()))
	case d.Event != nil && d.Event.Canceled:
		lines = append(lines, label(name, "canceled"))
	case d.Event != nil:
		lines = append(lines, label(name, join(" to ", []string{d.Event.StartsAt, d.Event.EndsAt}), d.Event.Link))
	case d.Invite != nil:
		lines = append(lines, label(name, d.Invite.Name))
	case d.Poll != nil:
		lines = append(lines, label(name, d.Poll.Name))
	case d.AddedOption != "":
		lines = append(lines, label("Added option", d.AddedOption))
	case d.Form != nil:
		lines = append(lines, label("Completed form"), d.Form.Response)
	case name == "", d.Location != nil, len(d.Contacts) > 0, d.Media != nil && d.Media.Type == "": // these are named below
	default:
		lines = append(lines, label(name))
	}

	if m := d.Media; m != nil && !d.OmitFile {
		lines = append(lines, label(typeLabels[cmp.Or(m.Type, d.Type)], ptr.Val(m.Filename), count(int(m.Seconds), "second")))
	}
	if l := d.Location; l != nil {
		link := "https://maps.google.com/?q=" + decimal(l.Latitude) + "," + decimal(l.Longitude)
		lines = append(lines, label(typeLabels["location"], ptr.Val(l.Name), ptr.Val(l.Address)), link)
	}
	for _, c := range d.Contacts {
		lines = append(lines, label(typeLabels["contact"], c.Name, ptr.Val(c.Phone)))
	}
	return lines
}

// optionLines describe the options that the message offers, or the one that it chooses.
func (d *Display) optionLines() (lines []string) {
	if d.Poll != nil {
		for _, option := range d.Poll.Options {
			lines = append(lines, label("Option", option, count(d.Tally[option], "vote")))
		}
	}
	for _, b := range d.Buttons {
		lines = append(lines, label("Button", b.Section, b.Title, b.Description, b.URL, b.Phone, b.Code))
	}

	// The choice was made by the original text.
	if c := d.Choice; c != nil && !d.Edited && (c.Title != d.words() || c.Description != "") {
		lines = append(lines, label("Chosen option", c.Title, c.Description))
	}
	return lines
}

func (d *Display) words() string { return cmp.Or(ptr.Val(d.Message.Text), ptr.Val(d.Caption)) }

func (p *Product) details() []string { return []string{p.Title, p.Price.text(), p.Description} }

func (p Price) text() string {
	if p.Amount == 0 {
		return ""
	}
	return join(" ", []string{decimal(p.Amount), p.Currency})
}

// label returns one line, such as "[Document: menu.pdf]".
func label(name string, details ...string) string {
	for i, detail := range details {
		if start := fmt.Sprintf("%.*s", maxDetail, detail); len(start) < len(detail) {
			detail = start + "…"
		}
		details[i] = strings.Join(strings.Fields(detail), " ")
	}
	return "[" + join(": ", []string{name, join(", ", details)}) + "]"
}

// join joins the parts that aren't empty.
func join(separator string, parts []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), separator)
}

// count returns a text such as "2 items", or "" for none.
func count(n int, unit string) string {
	switch {
	case n <= 0:
		return ""
	case n == 1:
		return "1 " + unit
	}
	return fmt.Sprintf("%d %ss", n, unit)
}

func decimal(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }
