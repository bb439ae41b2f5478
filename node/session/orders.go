package session

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// readOrder asks WhatsApp for the items of a cart. Besides the errors of a query, it fails with ErrNoSuchMessage or ErrOrderUnavailable.
func (s *Session) readOrder(ctx context.Context, c *account.ReadOrder) error {
	stored, err := s.storedOrder(ctx, c)
	if err != nil {
		return err
	}

	var details *types.OrderDetails
	err = s.conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		details, err = client.GetOrderDetails(ctx, stored.GetOrderID(), stored.GetToken())
		return err
	})
	if code := conn.QueryErrorCode(err); code == 404 || code == conn.CodeNotImplemented {
		return account.ErrOrderUnavailable
	} else if err != nil {
		return s.conn.QueryError(err)
	}

	c.Order = payload.OrderOf(details)
	return nil
}

// storedOrder returns an order as it arrived, because the event's payload omits the token.
func (s *Session) storedOrder(ctx context.Context, c *account.ReadOrder) (*waE2E.OrderMessage, error) {
	events, err := s.stores.Messages.Messages(ctx, c.ID, c.From)
	if err != nil {
		return nil, err
	}

	for _, p := range message.ParseAll(events) {
		if !p.Addresses().Has(c.Chat) || !p.Author().Is(address.PersonAt(c.From)) { // senders choose IDs
			continue
		}

		var m waE2E.Message
		_ = proto.Unmarshal(p.Entry.Message, &m) // an unreadable message has no token
		order, _ := payload.Classify(&m).Body().(*waE2E.OrderMessage)
		if order.GetOrderID() == "" || order.GetToken() == "" {
			return nil, account.ErrOrderUnavailable
		}
		return order, nil
	}
	return nil, account.ErrNoSuchMessage
}
