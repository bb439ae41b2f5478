package payload

import (
	"cmp"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// Price is an amount of money. Both fields are absent if the message names none.
type Price struct {
	Amount   float64 `json:"amount,omitempty"` // in whole units, such as 12.99
	Currency string  `json:"currency,omitempty"`
}

// Order is a cart that a customer has sent. The message doesn't list the items.
type Order struct {
	ID        string `json:"id"`
	Title     string `json:"title"`
	ItemCount int32  `json:"item_count"`
	Price
}

// Product is an item of a catalog.
type Product struct {
	ID          string `json:"id"`
	Title       string `json:"title"`
	Description string `json:"description,omitempty"`
	RetailerID  string `json:"retailer_id,omitempty"` // the seller's own ID for it
	URL         string `json:"url,omitempty"`
	Price
}

// readCommerce reads orders, products, invoices and payments.
func (c *Content) readCommerce(body any, depth int) {
	switch b := body.(type) {
	case *waE2E.OrderMessage:
		c.Order = &Order{b.GetOrderID(), b.GetOrderTitle(), b.GetItemCount(), thousandths(b.GetTotalAmount1000(), b.GetTotalCurrencyCode())}
		c.setText(cmp.Or(b.GetMessage(), b.GetOrderTitle()))
	case *waE2E.ProductMessage:
		c.readProduct(b)
		c.setText(cmp.Or(b.GetBody(), b.GetProduct().GetTitle(), b.GetCatalog().GetTitle()), b.GetFooter())
	case *waE2E.InvoiceMessage:
		c.readInvoice(b)
	case *waE2E.RequestPaymentMessage:
		c.readBody(Classify(b.GetNoteMessage()), depth+1)
		c.Payment = cmp.Or(priceOf(b.GetAmount()), new(thousandths(b.GetAmount1000(), b.GetCurrencyCodeIso4217())))
	case *waE2E.SendPaymentMessage:
		c.readBody(Classify(b.GetNoteMessage()), depth+1)
		c.parent = b.GetRequestMessageKey()
	case *waE2E.PaymentReminderMessage:
		c.Text, c.Payment = textOrNil(b.GetDescription()), priceOf(b.GetAmount())
	case *waE2E.SplitPaymentMessage:
		c.Text, c.Payment = textOrNil(b.GetDescription()), priceOf(b.GetTotalAmount())
	}
}

// readProduct reads the details and the picture of a product, or the picture of a whole catalog.
func (c *Content) readProduct(m *waE2E.ProductMessage) {
	if p := m.GetProduct(); p != nil {
		c.Product = &Product{
			ID: p.GetProductID(), Title: p.GetTitle(), Description: p.GetDescription(), RetailerID: p.GetRetailerID(), URL: p.GetURL(),
			Price: thousandths(cmp.Or(p.GetSalePriceAmount1000(), p.GetPriceAmount1000()), p.GetCurrencyCode()),
		}
	}
	if picture := cmp.Or(m.GetProduct().GetProductImage(), m.GetCatalog().GetCatalogImage()); picture != nil && c.Media == nil {
		c.attach(picture)
	}
}

// readInvoice reads an invoice, which describes its file in fields of its own and doesn't give the size.
func (c *Content) readInvoice(m *waE2E.InvoiceMessage) {
	switch {
	case m.GetAttachmentDirectPath() == "":
	case m.GetAttachmentType() == waE2E.InvoiceMessage_PDF:
		c.attach(&waE2E.DocumentMessage{
			Mimetype: m.AttachmentMimetype, DirectPath: m.AttachmentDirectPath, JPEGThumbnail: m.AttachmentJPEGThumbnail,
			MediaKey: m.AttachmentMediaKey, MediaKeyTimestamp: m.AttachmentMediaKeyTimestamp,
			FileSHA256: m.AttachmentFileSHA256, FileEncSHA256: m.AttachmentFileEncSHA256,
		})
	default:
		c.attach(&waE2E.ImageMessage{
			Mimetype: m.AttachmentMimetype, DirectPath: m.AttachmentDirectPath, JPEGThumbnail: m.AttachmentJPEGThumbnail,
			MediaKey: m.AttachmentMediaKey, MediaKeyTimestamp: m.AttachmentMediaKeyTimestamp,
			FileSHA256: m.AttachmentFileSHA256, FileEncSHA256: m.AttachmentFileEncSHA256,
		})
	}
	c.setText(m.GetNote())
}

func thousandths[N int64 | uint64](amount N, currency string) Price {
	return Price{Amount: float64(amount) / 1000, Currency: currency}
}

// priceOf converts an amount whose offset is its divisor. It returns nil if there is none.
func priceOf(m *waE2E.Money) *Price {
	if m == nil {
		return nil
	}
	return &Price{Amount: float64(m.GetValue()) / float64(max(m.GetOffset(), 1)), Currency: m.GetCurrencyCode()}
}
