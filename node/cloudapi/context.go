package cloudapi

import (
	"cmp"

	"go.mau.fi/util/ptr"
)

// frequentlyForwarded is the forwarding score from which phones show "forwarded many times".
const frequentlyForwarded = 5

// context identifies the message that this one replies to, or marks it as forwarded.
type context struct {
	From string `json:"from,omitempty"`
	ID   string `json:"id,omitempty"`
	// Forwarded is also set with Frequently, unlike at Meta: frappe_whatsapp fails on a context that has neither it nor an ID.
	Forwarded  bool             `json:"forwarded,omitempty"`
	Frequently bool             `json:"frequently_forwarded,omitempty"`
	Product    *referredProduct `json:"referred_product,omitempty"`
}

type referredProduct struct {
	CatalogID  string `json:"catalog_id"` // always empty: messages don't name the catalog, but pywa requires the field
	RetailerID string `json:"product_retailer_id"`
}

// referral is the ad or post from which the sender opened the chat.
type referral struct {
	SourceURL    string `json:"source_url,omitempty"`
	SourceID     string `json:"source_id,omitempty"`
	SourceType   string `json:"source_type,omitempty"`
	Headline     string `json:"headline,omitempty"`
	Body         string `json:"body,omitempty"`
	ThumbnailURL string `json:"thumbnail_url,omitempty"`
	ClickID      string `json:"ctwa_clid,omitempty"`
}

// context returns the context of a message, or nil if it has none. Clients require an ID with a choice and with a product, so a message
// that quotes nothing names itself there.
func (e *event) context() *context {
	c := context{Forwarded: e.Forwarded, Frequently: e.Forwarded && e.ForwardingScore >= frequentlyForwarded}
	switch {
	case e.ReplyTo != nil && e.ReplyTo.ID != "":
		sender := ptr.Val(e.ReplyTo.Sender)
		c.From = e.address(phoneOf(sender), sender)
		c.ID = MessageID(e.ReplyTo.ID)
	case e.Choice != nil:
		c.From, c.ID = e.Own, MessageID(cmp.Or(e.Choice.MessageID, e.ID))
	case e.Product != nil:
		c.From, c.ID = e.Own, MessageID(e.ID)
	case !e.Forwarded:
		return nil
	}
	if e.Product != nil {
		c.Product = &referredProduct{RetailerID: cmp.Or(e.Product.RetailerID, e.Product.ID)}
	}
	return &c
}

// referral returns the ad that brought the sender, or nil.
func (e *event) referral() *referral {
	r := e.Referral
	if r == nil {
		return nil
	}
	return &referral{r.SourceURL, r.SourceID, r.SourceType, r.Title, r.Body, r.ThumbnailURL, r.ClickID}
}
