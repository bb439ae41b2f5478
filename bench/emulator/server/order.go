package server

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strconv"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// Cart is what a customer has chosen from a catalog.
type Cart struct {
	Title    string     `json:"title,omitempty"`
	Currency string     `json:"currency,omitempty"`
	Items    []CartItem `json:"items"`
}

// CartItem is a product in a cart.
type CartItem struct {
	ID       string  `json:"id,omitempty"` // defaults to the item's position
	Name     string  `json:"name"`
	Quantity int32   `json:"quantity"`
	Amount   float64 `json:"amount,omitempty"` // the price of one, such as 12.99; 0 if the catalog has none
}

// order is a cart that the server keeps for its buyer and seller.
type order struct {
	token   string
	parties []types.JID // LIDs
	details node
}

// PlaceOrder stores a cart, and returns the message that tells the seller about it. Only the server has the items.
func (s *Server) PlaceOrder(buyer, seller types.JID, cart Cart) (*waE2E.OrderMessage, error) {
	invalid := func(item CartItem) bool {
		return item.Name == "" || item.Quantity < 1 || item.Amount < 0 || item.Amount > 0 && cart.Currency == ""
	}
	if seller.Server == types.GroupServer || len(cart.Items) == 0 || slices.ContainsFunc(cart.Items, invalid) {
		return nil, fmt.Errorf("%w: an order goes to one person, and needs items with a name and a quantity, and a currency for any amount",
			ErrBadInput)
	}
	content, count, total := cart.nodes()

	s.mu.Lock()
	defer s.mu.Unlock()
	s.sequence++
	id := strconv.FormatUint(1e15+s.sequence, 10)
	token := base64.StdEncoding.EncodeToString([]byte(rand.Text()))
	details := node{Tag: "order", Attrs: attrs{"id": id, "creation_ts": s.options.Now().Unix()}, Content: content}
	s.orders[id] = order{token, []types.JID{buyer, seller}, details}

	return &waE2E.OrderMessage{
		OrderID: &id, Token: &token, OrderTitle: &cart.Title, SellerJID: new(seller.String()),
		Status: waE2E.OrderMessage_INQUIRY.Enum(), Surface: waE2E.OrderMessage_CATALOG.Enum(),
		ItemCount: &count, TotalAmount1000: &total, TotalCurrencyCode: &cart.Currency,
	}, nil
}

// nodes returns the content of an order node, the number of pieces, and their price in thousandths.
func (c Cart) nodes() (content []node, count int32, total int64) {
	field := func(tag string, value any) node { return node{Tag: tag, Content: fmt.Append(nil, value)} }
	currency := field("currency", c.Currency)

	for i, item := range c.Items {
		price := int64(math.Round(item.Amount * 1000))
		product := []node{field("id", cmp.Or(item.ID, strconv.Itoa(i+1))), field("name", item.Name), field("quantity", item.Quantity)}
		if price > 0 {
			product = append(product, field("price", price), currency)
		}
		content = append(content, node{Tag: "product", Content: product})
		count += item.Quantity
		total += price * int64(item.Quantity)
	}

	if total > 0 {
		content = append(content, node{Tag: "price", Content: []node{field("subtotal", total), field("total", total), currency}})
	}
	return content, count, total
}

// handleOrder returns an order to a buyer or seller who has its token.
func (s *Server) handleOrder(d *device, n *node) ([]node, *iqError) {
	request, _ := stanza.Child(n, "order")
	s.mu.Lock()
	defer s.mu.Unlock()

	o, ok := s.orders[stanza.Text(request, "id")]
	switch {
	case stanza.Text(request, "op") != "get":
		return nil, errUnknownIQ
	case !ok:
		return nil, errNoItem
	case o.token != string(stanza.ChildBytes(request, "token")), !slices.Contains(o.parties, d.account.LID):
		return nil, errForbidden
	}
	return []node{o.details}, nil
}
