package media

import (
	"context"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
)

// AddPreview adds the preview of a link to a text. If the preview can't be made in time, m is left unchanged.
func (s *Service) AddPreview(ctx context.Context, client *whatsmeow.Client, p *account.LinkPreview, m *waE2E.ExtendedTextMessage) {
}
