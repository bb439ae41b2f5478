package account

import "session-manager/node/codes"

// ErrOrderUnavailable means that an order was stored without its token, or that WhatsApp doesn't provide its items.
var ErrOrderUnavailable = codes.OrderUnavailable.New("the order's items are unavailable")

// Commands about orders.
type (
	// ReadOrder asks WhatsApp for the items of the cart in a stored message. The arguments are those of the message's payload.
	ReadOrder struct {
		ID   string `json:"id"`
		Chat string `json:"chat"`
		From string `json:"from"`

		Order Order `json:"-"` // result
	}
)

// Order is a cart with its items. Amounts are in whole currency units, and are absent if the catalog has no price.
type Order struct {
	ID       string      `json:"id"`
	Items    []OrderItem `json:"items"`
	Amount   float64     `json:"amount,omitempty"` // the total
	Currency string      `json:"currency,omitempty"`
}

// OrderItem is a product in a cart.
type OrderItem struct {
	ID       string  `json:"id"`
	Name     string  `json:"name"`
	Quantity int     `json:"quantity"`
	Amount   float64 `json:"amount,omitempty"` // the price of one
	Currency string  `json:"currency,omitempty"`
}
