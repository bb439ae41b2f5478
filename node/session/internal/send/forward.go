package send

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// buildForward builds a copy of the earlier message that m.Forward names, marked as forwarded.
func (b *builder) buildForward(
	ctx context.Context, client *whatsmeow.Client, people payload.People, to types.JID, m *account.Message,
) (*waE2E.Message, error) {
	return nil, account.ErrInvalidMessage
}
