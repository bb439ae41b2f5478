package payload

import (
	"cmp"
	"encoding/json"
	"strings"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// Price is an amount of money. Both fields are absent if the message names none.
type Price struct {
	Amount   float64 `json:"amount,omitempty"` // in whole units, such as 12.99
	Currency string  `json:"currency,omitempty"`
}

// Order is a cart that a customer has sent. The message doesn't list the items; see OrderOf.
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

// readPaymentButton reads the amount of a payment button, and adds its Pix key or code to b.
func (c *Content) readPaymentButton(paramsJSON string, b *Button) {
	type pix struct {
		Merchant string `json:"merchant_name"`
		Key      string `json:"key"`
		Code     string `json:"code"` // includes the key and the amount
	}
	var params struct {
		Currency string `json:"currency"`
		Total    struct {
			Value  float64 `json:"value"`
			Offset float64 `json:"offset"` // the divisor
		} `json:"total_amount"`
		Settings []struct {
			Static  *pix `json:"pix_static_code"`
			Dynamic *pix `json:"pix_dynamic_code"`
		} `json:"payment_settings"`
	}
	_ = json.Unmarshal([]byte(paramsJSON), &params) // untrusted input: use whichever fields parse

	if total := params.Total; total.Value > 0 && c.Payment == nil { // a bare key comes with a total of 0
		c.Payment = &Price{Amount: total.Value / max(total.Offset, 1), Currency: params.Currency}
	}

	for _, setting := range params.Settings {
		if p := cmp.Or(setting.Dynamic, setting.Static); p != nil {
			b.Title = cmp.Or(b.Title, strings.TrimSuffix("Pix: "+p.Merchant, ": "))
			b.Code = cmp.Or(p.Code, b.Code, p.Key)
		}
	}
}

// OrderOf converts WhatsApp's details of a cart, whose prices are in thousandths.
func OrderOf(d *types.OrderDetails) account.Order {
	items := make([]account.OrderItem, len(d.Products))
	for i, p := range d.Products {
		items[i] = account.OrderItem{ID: p.ID, Name: p.Name, Quantity: p.Quantity, Amount: float64(p.Price) / 1000, Currency: p.Currency}
	}
	return account.Order{ID: d.ID, Items: items, Amount: float64(d.Price.Total) / 1000, Currency: d.Price.Currency}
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
